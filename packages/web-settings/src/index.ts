export { readWebCertificate, readWebSettings, webPaths, WEB_USER } from './files.ts';
export {
  DEFAULT_WEB_SETTINGS,
  type ListenAddress,
  METRICS_PORT,
  parseWebSettings,
  webOrigin,
  type WebSettings,
} from './settings.ts';
export { maintainWebCertificate, WEB_CERTIFICATE_RENEWED } from './renewal.ts';
export {
  HEARTBEAT_FORMATS,
  type HeartbeatSettings,
  parseHeartbeatSettings,
  readHeartbeatSettings,
} from './heartbeat.ts';
