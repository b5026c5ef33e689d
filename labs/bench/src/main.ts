/** `npm run bench`: measures the triad, etcd and the floor of this disk in one run. See labs/bench/README.md. */

import { writeFileSync } from 'node:fs';
import { errorMessage } from '@lic/interfaces';
import { compareWith } from './against/against.ts';
import { choose, parseOptions } from './options.ts';
import { parts } from './parts.ts';
import { clientModules } from './peak-load/fleet.ts';
import { parseLoads } from './peak-load/loads.ts';
import { plans } from './plans.ts';
import { renderDocs, renderedFiles, saveRun, storedRun } from './report/docs.ts';
import { assertQuiet, assertShippedNode, commitMeasured, machineFacts } from './report/machine.ts';
import { Report } from './report/report.ts';
import { runOf, withPartsOf } from './report/run.ts';
import { negotiatedTlsGroup } from './report/tls-group.ts';

async function main(): Promise<void> {
  const options = parseOptions(process.argv.slice(2));
  const { plan, writesDocs, rendersOnly, only, json, against, clients, clientBuild } = options;
  if (rendersOnly) return renderDocs();
  const [machine, commit] = [machineFacts(), commitMeasured()];
  if (plan === 'docs') {
    assertShippedNode(machine.node);
    assertQuiet(machine);
  }
  const tlsGroup = await negotiatedTlsGroup();
  const facts = Object.entries({ ...machine, tlsGroup }).map(([name, value]) => `${name} ${value}`);
  console.log(`${commit} on ${facts.join(', ')}\n`);
  const isQuick = plan === 'quick' || plan === 'tiny';
  const writeJson = (measured: object): void => {
    if (json !== undefined)
      writeFileSync(json, `${JSON.stringify({ machine, tlsGroup, commit, isQuick, ...measured }, null, 2)}\n`);
  };
  if (against !== undefined)
    return writeJson({ pairs: await compareWith(against, { quick: isQuick, only }, console.log) });

  const loads = clients === undefined ? undefined : parseLoads(clients);
  const hosting = { ...plans[plan].hosting, ...options.hosting };
  const fleet = { ...plans[plan].fleet, ...options.fleet };
  const largeSite = { ...plans[plan].largeSite, ...options.largeSite };
  const sizes = { ...plans[plan], hosting, fleet, largeSite, ...(loads && { peakLoads: loads, coldStarts: loads }) };
  const reports = new Map<string, Report>();
  for (const [part, measure] of choose(parts, only)) {
    const report = new Report(console.log);
    await measure(sizes, report, clientModules(clientBuild));
    reports.set(part, report);
    // After each part, so that a failure late in a long run does not lose the rest.
    const all = [...reports.values()];
    writeJson({ results: all.flatMap(({ results }) => results), ratios: all.flatMap(({ ratios }) => ratios) });
  }
  if (!writesDocs) return;
  const run = runOf(plan, { commit, machine, tlsGroup }, reports);
  const whole = options.isPartial ? withPartsOf(storedRun(), run) : run;
  // This throws if a part was skipped, before the stored run is replaced.
  renderedFiles(whole);
  saveRun(whole);
  renderDocs();
}

try {
  await main();
} catch (error) {
  console.error(errorMessage(error));
  process.exit(2);
}
