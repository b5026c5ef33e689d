// Makes one TLS handshake with a port of this machine. Nothing is sent, so the certificate does not matter.
import { connect } from 'node:tls';

const socket = connect({ host: '127.0.0.1', port: Number(process.argv[2]), rejectUnauthorized: false }, () =>
  socket.destroy(),
);
