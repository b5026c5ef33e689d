// Preloaded into `lic`: shifts the wall clock by the milliseconds in the file CLOCK_SHIFT_FILE, which a test may
// replace at any time. Elapsed time and timers are not affected.
import { readFileSync } from 'node:fs';

const realNow = Date.now;
Date.now = () => realNow() + Number(readFileSync(process.env.CLOCK_SHIFT_FILE ?? '', 'utf8'));
