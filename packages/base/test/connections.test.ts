import { once } from 'node:events';
import net from 'node:net';
import t from 'tap';
import { allowSlowConnections } from '#src/connections.js';
import { errorMessage } from '#src/index.js';

/** Connects to a name with two addresses. Nothing listens on the second. */
function connect(port: number): net.Socket {
  const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
  const lookup: net.LookupFunction = (_name, _options, done) => {
    setImmediate(done, null, addresses);
  };
  return net.connect({ host: 'receiver.test', port, lookup });
}

void t.test('a name with several addresses', async (t) => {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as net.AddressInfo;
  allowSlowConnections();
  const socket = connect(port);
  // Timers run before I/O, so blocking the thread has the effect of a long round trip.
  setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300));
  await t.resolves(once(socket, 'connect'), 'is reached if the response takes 300 ms');
  socket.destroy();
  await once(server.close(), 'close');
  const error = await once(connect(port), 'connect').catch(errorMessage);
  t.match(error, /ECONNREFUSED 127.0.0.1.*ECONNREFUSED 127.0.0.2/, 'has an error for each');
});

t.equal(errorMessage(new Error('', { cause: new Error('reset') })), 'reset');
t.equal(errorMessage(Object.assign(new Error(), { code: 'EPIPE' })), 'EPIPE');
t.equal(errorMessage(new AggregateError([])), 'AggregateError');
