// As handshake.mjs, but like the client it does not load Node's root certificates.
import { connect } from 'node:tls';

const socket = connect({ host: '127.0.0.1', port: Number(process.argv[2]), rejectUnauthorized: false, ca: [] }, () =>
  socket.destroy(),
);
