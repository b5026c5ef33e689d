/** Runs one case of the part `queues` in a fresh process: `queues CASE`. The case and the printed result are JSON. */

import type { QueueCase } from './cases.ts';
import { measureBurst, measureSaturated } from './simulated-service.ts';

const measured = JSON.parse(process.argv[2]!) as QueueCase;
const result =
  measured.kind === 'burst'
    ? await measureBurst(measured.site)
    : await measureSaturated(measured.site, measured, measured.seconds);
console.log(JSON.stringify(result));
