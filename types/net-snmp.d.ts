/** Types for the parts of net-snmp that Holdfast uses. The package ships no types of its own. */
declare module 'net-snmp' {
  export type Varbind = { oid: string; type: number; value?: unknown };

  export type SnmpPdu = {
    id: number;
    type: number;
    varbinds: Varbind[];
    nonRepeaters?: number;
    maxRepetitions?: number;
    errorStatus?: number;
    errorIndex?: number;
    getResponsePduForRequest(): SnmpPdu;
  };

  /** An SNMP message. `version` is 0 for SNMPv1, 1 for v2c and 3 for v3. */
  export type SnmpMessage = {
    version: number;
    community?: string;
    user?: { name: string };
    pdu: SnmpPdu;
  };

  export type Peer = { address: string; port: number };

  type OnResponse = (error: Error | null, varbinds?: Varbind[]) => void;

  export type Session = {
    get(oids: string[], done: OnResponse): void;
    getNext(oids: string[], done: OnResponse): void;
    set(varbinds: Varbind[], done: OnResponse): void;
    subtree(
      oid: string,
      maxRepetitions: number,
      feed: (varbinds: Varbind[]) => void,
      done: (error: Error | null) => void,
    ): void;
    on(event: 'error', listener: (cause: Error) => void): void;
    close(): void;
  };

  export type Options = {
    port: number;
    version: number;
    timeout: number;
    retries: number;
    transport: 'udp4' | 'udp6';
    dgramModule: { createSocket(kind: 'udp4' | 'udp6'): unknown };
  };

  export type User = {
    name: string;
    level: number;
    authProtocol?: string;
    authKey?: string;
    privProtocol?: string;
    privKey?: string;
  };

  export type MibRequest = {
    readonly operation: number;
    readonly instanceNode?: { readonly oid: string; readonly value: unknown };
    readonly setValue?: unknown;
    done(error?: { errorStatus: number }): void;
  };

  export type Mib = {
    registerProvider(provider: object): void;
    setScalarValue(name: string, value: string | number): void;
    addTableRow(table: string, row: (string | number)[]): void;
    setTableSingleCell(
      table: string,
      column: number,
      index: number[],
      value: string | number,
    ): void;
    getTableSingleCell(table: string, column: number, index: number[]): unknown;
  };

  type OnRequest = (socket: unknown, request: SnmpMessage, peer: Peer) => void;

  export type Agent = {
    engine: { engineID: Buffer; engineBoots: number; engineTime: number };
    getRequest: OnRequest;
    setRequest: OnRequest;
    getNextRequest: OnRequest;
    getBulkRequest: OnRequest;
    getMib(): Mib;
    getAuthorizer(): {
      addCommunity(community: string): void;
      addUser(user: User): void;
      getAccessControlModel(): { setCommunityAccess(community: string, level: number): void };
    };
    /** Sends a response. For an SNMPv1 request, the error status is translated to its SNMPv1 equivalent. */
    sendResponse(socket: unknown, peer: Peer, request: SnmpMessage, response: SnmpPdu): void;
    close(done?: () => void): void;
  };

  type NetSnmp = {
    createSession(target: string, community: string, options: Options): Session;
    createV3Session(target: string, user: User, options: Options): Session;
    isVarbindError(varbind: Varbind): boolean;
    varbindError(varbind: Varbind): string;
    Version1: number;
    Version2c: number;
    Version3: number;
    createAgent(
      options: {
        port: number;
        address: string;
        accessControlModelType: number;
        dgramModule?: { createSocket(kind: 'udp4'): unknown };
      },
      callback: (error: (Error & { code?: number }) | null) => void,
    ): Agent;
    ResponseInvalidCode: { EAuthFailure: number };
    AccessControlModelType: { None: number; Simple: number };
    AccessLevel: { ReadOnly: number; ReadWrite: number };
    MaxAccess: { 'read-only': number; 'read-write': number };
    MibProviderType: { Scalar: number; Table: number };
    SecurityLevel: { noAuthNoPriv: number; authNoPriv: number; authPriv: number };
    AuthProtocols: Record<'md5' | 'sha' | 'sha224' | 'sha256' | 'sha384' | 'sha512', string>;
    PrivProtocols: Record<'des' | 'aes' | 'aes256b' | 'aes256r', string>;
    ObjectType: {
      Integer: number;
      Gauge: number;
      TimeTicks: number;
      OctetString: number;
      OID: number;
      NoSuchObject: number;
      NoSuchInstance: number;
      EndOfMibView: number;
    };
    PduType: {
      GetRequest: number;
      GetNextRequest: number;
      GetBulkRequest: number;
      SetRequest: number;
    };
    ErrorStatus: {
      NoError: number;
      NoSuchName: number;
      GeneralError: number;
      NoAccess: number;
      WrongType: number;
      WrongValue: number;
      NoCreation: number;
      NotWritable: number;
      AuthorizationError: number;
    };
  };
  const snmp: NetSnmp;
  export default snmp;
}
