/** Types for the parts of ssh2 that Holdfast uses. The package ships no types of its own. */
declare module 'ssh2' {
  export type ExecChannel = {
    on(event: 'data', listener: (data: Buffer) => void): ExecChannel;
    on(
      event: 'exit',
      listener: (code: number | null, signal: string | undefined) => void,
    ): ExecChannel;
    on(event: 'close', listener: () => void): ExecChannel;
    on(event: 'error', listener: (cause: Error) => void): ExecChannel;
    readonly stderr: { on(event: 'data', listener: (data: Buffer) => void): void };
    end(input?: Uint8Array): void;
    close(): void;
  };

  export type NextLogin =
    | { readonly type: 'none'; readonly username: string }
    | { readonly type: 'agent'; readonly username: string; readonly agent: string }
    | { readonly type: 'publickey'; readonly username: string; readonly key: ParsedKey }
    | { readonly type: 'password'; readonly username: string; readonly password: string }
    | {
        readonly type: 'keyboard-interactive';
        readonly username: string;
        readonly prompt: (
          name: string,
          instructions: string,
          language: string,
          prompts: readonly { prompt: string; echo: boolean }[],
          finish: (answers: readonly string[]) => void,
        ) => void;
      };

  export type ClientError = Error & { readonly level?: string; readonly code?: string };

  export type Client = {
    on(event: 'ready' | 'close', listener: () => void): Client;
    on(event: 'error', listener: (cause: ClientError) => void): Client;
    removeListener(event: 'close', listener: () => void): Client;
    connect(options: {
      /** A stream to use instead of a TCP connection. */
      sock?: NodeJS.ReadWriteStream;
      host: string;
      port: number;
      username: string;
      readyTimeout: number;
      password?: string;
      privateKey?: string;
      tryKeyboard?: boolean;
      keepaliveInterval?: number;
      keepaliveCountMax?: number;
      /** Either returns the result or passes it to `done`. */
      hostVerifier?: (key: Buffer, done: (isAccepted: boolean) => void) => unknown;
      authHandler?: (
        /** Null before the server's first response, when its methods are still unknown. */
        methodsLeft: readonly string[] | null,
        isPartial: boolean | null,
        next: (login: NextLogin | false) => void,
      ) => void;
      algorithms?: Readonly<Record<string, readonly string[] | { append: string[] }>>;
    }): void;
    exec(command: string, done: (cause: Error | undefined, channel: ExecChannel) => void): void;
    shell(
      window: { term: string; cols: number; rows: number },
      done: (cause: Error | undefined, channel: Channel) => void,
    ): void;
    setNoDelay(on: boolean): void;
    end(): void;
    destroy(): void;
  };

  export type ParsedKey = {
    readonly type: string;
    isPrivateKey(): boolean;
    getPublicSSH(): Buffer;
    verify(data: Buffer, signature: Buffer, algorithm?: string): boolean;
  };

  export type AuthContext = {
    readonly username: string;
    accept(): void;
    reject(methods: string[]): void;
  } & (
    | { readonly method: 'password'; readonly password: string }
    | {
        readonly method: 'keyboard-interactive';
        prompt(
          prompts: { prompt: string; echo: boolean }[],
          done: (answers: string[]) => void,
        ): void;
      }
    | {
        readonly method: 'publickey';
        readonly key: { readonly data: Buffer };
        readonly blob?: Buffer;
        readonly signature?: Buffer;
        readonly hashAlgo?: string;
      }
    | { readonly method: 'none' | 'hostbased' }
  );

  export type Channel = {
    on(event: 'data', listener: (data: Buffer) => void): void;
    on(event: 'close', listener: () => void): void;
    write(text: string): void;
    end(text?: string): void;
  };

  export type ServerChannel = NodeJS.ReadWriteStream & {
    readonly stderr: NodeJS.WritableStream;
    exit(code: number): void;
  };

  export type Session = {
    on(
      event: 'exec',
      listener: (
        accept: () => ServerChannel,
        reject: () => void,
        info: { command: string },
      ) => void,
    ): void;
    on(event: 'pty', listener: (accept?: () => void) => void): void;
    on(event: 'shell', listener: (accept: () => Channel) => void): void;
  };

  export type Connection = {
    on(event: 'authentication', listener: (request: AuthContext) => void): void;
    on(event: 'ready' | 'close', listener: () => void): void;
    on(event: 'error', listener: (cause: Error) => void): void;
    on(
      event: 'tcpip',
      listener: (
        accept: () => NodeJS.ReadWriteStream,
        reject: () => void,
        info: { destPort: number },
      ) => void,
    ): void;
    on(event: 'session', listener: (accept: () => Session) => void): void;
    setNoDelay(on: boolean): void;
    end(): void;
  };

  export type Server = {
    listen(port: number, address: string, done?: () => void): void;
    address(): { readonly port: number };
    close(done?: () => void): void;
    once(event: string, listener: (...args: unknown[]) => void): Server;
    on(event: string, listener: (...args: unknown[]) => void): Server;
  } & NodeJS.EventEmitter;

  type Ssh2 = {
    Client: new () => Client;
    Server: new (
      options: { hostKeys: string[] },
      onConnection: (connection: Connection, info: { ip: string; port: number }) => void,
    ) => Server;
    utils: {
      readonly parseKey: (
        text: Buffer | string,
        passphrase?: string,
      ) => ParsedKey | ParsedKey[] | Error;
      generateKeyPairSync(
        kind: 'ed25519',
        options?: { passphrase: string; cipher: string; rounds: number },
      ): { readonly private: string; readonly public: string };
    };
  };
  const ssh2: Ssh2;
  export default ssh2;
}
