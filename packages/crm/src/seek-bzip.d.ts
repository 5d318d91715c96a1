declare module 'seek-bzip' {
  /** Receives the output byte by byte. May throw to abort decoding. */
  type Sink = { readonly writeByte: (byte: number) => void };
  /** `decode` throws if the input is not valid bzip2 data. */
  const bzip: { readonly decode: (input: Uint8Array, output: Sink) => void };
  export default bzip;
}
