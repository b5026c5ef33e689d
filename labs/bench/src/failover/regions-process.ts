/** The process of `between-regions.ts`. Its argument is a `RegionsJob`, and its output the result, both as JSON. */

import { loadBuild } from '../build.ts';
import type { RegionsJob } from './between-regions.ts';
import { electionsWithin } from './elections.ts';
import { measureFailovers, measureFailoversOf } from './failovers.ts';
import { regions } from './networks.ts';

async function run(job: RegionsJob): Promise<unknown> {
  switch (job.kind) {
    case 'beside etcd':
      return measureFailovers(regions, job.plan);
    case 'one build':
      return measureFailoversOf(await loadBuild(job.directory), regions, job.plan);
    case 'elections':
      return electionsWithin(job.seconds, regions);
  }
}

console.log(JSON.stringify(await run(JSON.parse(process.argv[2] ?? '') as RegionsJob)));
