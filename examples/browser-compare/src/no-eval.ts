import { config } from 'zod';

// The client checks messages with zod, which probes whether the page allows `eval`. This page's policy forbids it, and
// the browser would report the probe. So it is turned off before the client is imported.
config({ jitless: true });
