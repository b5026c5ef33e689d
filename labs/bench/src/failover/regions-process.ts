/** The process of `measureBetweenRegions`. Its argument is the plan, and its output the failovers, both as JSON. */

import { type FailoverPlan, measureFailovers } from './failovers.ts';
import { regions } from './networks.ts';

console.log(JSON.stringify(await measureFailovers(regions, JSON.parse(process.argv[2] ?? '') as FailoverPlan)));
