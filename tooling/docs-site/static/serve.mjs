// Serves the manual in this directory to this machine, on a free port: `node serve.mjs`.
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname } from 'node:path';

/** @type {Record<string, string>} */
const types = {
  '.html': 'text/html',
  '.css': 'text/css',
  '.js': 'text/javascript',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
};

const server = createServer(async (request, response) => {
  try {
    // Parsing resolves each "..", and `readFile` refuses encoded slashes, so no path leaves this directory.
    const path = new URL(`http://localhost${request.url}`).pathname.replace(/\/$/, '/index.html');
    const body = await readFile(new URL(`.${path}`, import.meta.url));
    response.writeHead(200, { 'content-type': types[extname(path)] ?? 'text/plain' }).end(body);
  } catch {
    response.writeHead(404, { 'content-type': 'text/html' }).end('<a href="/">The manual</a> has no such page.');
  }
});

server.listen(0, '127.0.0.1', () => {
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  console.log(`Read the manual at http://127.0.0.1:${port}/ (Ctrl-C stops the server)`);
});
