/** Types for the part of ssh2's server API that the test host uses. The package ships no types of its own. */
declare module 'ssh2' {
  export type Authentication = {
    readonly username: string;
    accept(): void;
    reject(methods: string[]): void;
  } & (
    | { readonly method: 'password'; readonly password: string }
    | {
        readonly method: 'publickey';
        readonly key: { readonly data: Buffer };
        readonly blob?: Buffer;
        readonly signature?: Buffer;
        readonly hashAlgo?: string;
      }
    | { readonly method: 'none' | 'hostbased' | 'keyboard-interactive' }
  );

  export type ServerChannel = NodeJS.ReadWriteStream & {
    readonly stderr: NodeJS.WritableStream;
    exit(code: number): void;
  };

  export type ServerConnection = {
    on(event: 'authentication', listener: (asked: Authentication) => void): void;
    on(event: 'error' | 'close', listener: () => void): void;
    on(event: 'session', listener: (accept: () => ServerSession) => void): void;
    end(): void;
  };

  export type ServerSession = {
    on(
      event: 'exec',
      listener: (
        accept: () => ServerChannel,
        reject: () => void,
        info: { command: string },
      ) => void,
    ): void;
  };

  export type Server = {
    listen(port: number, address: string, done: () => void): void;
    address(): { readonly port: number };
    close(): void;
  };

  export type PublicKey = {
    getPublicSSH(): Buffer;
    verify(data: Buffer, signature: Buffer, algorithm?: string): boolean;
  };

  type KeyOptions = {
    readonly passphrase: string;
    readonly cipher: string;
    readonly rounds: number;
  };
  type Ssh2 = {
    Server: new (
      options: { hostKeys: string[] },
      onConnection: (connection: ServerConnection) => void,
    ) => Server;
    utils: {
      generateKeyPairSync(
        kind: 'ed25519',
        options?: KeyOptions,
      ): { readonly private: string; readonly public: string };
      parseKey(text: string): PublicKey;
    };
  };
  const ssh2: Ssh2;
  export default ssh2;
}
