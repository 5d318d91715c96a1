/** Serves the requests of `file-pair.ts` inside one node's mount namespace. */
import { performFileRequest } from '#src/host/files/local/serve.js';
import type { FileRequest } from '#src/host/files/requests.js';

process.on('message', ([request, content]: [FileRequest, Buffer?]) => {
  void performFileRequest('/mnt', request, content).then((answer) => process.send?.(answer));
});
