// Code that only lic's own packages use. It may change in any version.
export { createWebSocketServer } from './web-socket-server.ts';
