/** Types for the parts of the ssh2 client API that this package uses. ssh2 ships no types of its own. */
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
      host: string;
      port: number;
      username: string;
      readyTimeout: number;
      keepaliveInterval: number;
      keepaliveCountMax: number;
      hostVerifier: (key: Buffer, answer: (isAccepted: boolean) => void) => void;
      authHandler: (
        /** Null before the server's first response, when its methods are still unknown. */
        methodsLeft: readonly string[] | null,
        isPartial: boolean | null,
        next: (login: NextLogin | false) => void,
      ) => void;
      algorithms: { serverHostKey: readonly string[] };
    }): void;
    exec(command: string, done: (cause: Error | undefined, channel: ExecChannel) => void): void;
    end(): void;
    destroy(): void;
  };

  export type ParsedKey = { readonly type: string; isPrivateKey(): boolean };

  type Ssh2 = {
    Client: new () => Client;
    utils: {
      readonly parseKey: (text: Buffer, passphrase?: string) => ParsedKey | ParsedKey[] | Error;
    };
  };
  const ssh2: Ssh2;
  export default ssh2;
}
