export { expiryWarnings } from './certificate.ts';
export { type DeviceEndpoint, ENDPOINT_PARAMETERS, identityOf, readEndpoint } from './endpoint.ts';
export { listAt, numberAt, textAt, valueAt } from './json.ts';
export {
  type HttpResponse,
  httpTransport,
  type Transport,
  type TransportError,
} from './transport.ts';
