import type { Origin, Run } from './run.ts';

/** The sentences below a table, which say where its parts were measured. Parts of one origin share a sentence. */
export function originText(run: Run, parts: readonly string[]): string {
  const partsByPlace = new Map<string, readonly string[]>();
  for (const part of parts) {
    const { commit, machine } = originOf(run, part);
    const place = `at commit ${commit}, on ${machine.processors} CPUs (${machine.model}) and Node ${machine.node}`;
    partsByPlace.set(place, [...(partsByPlace.get(place) ?? []), part]);
  }
  return [...partsByPlace].map(([place, names]) => `\`${names.join()}\` ran ${place}.`).join('\n');
}

/** The origin that these parts share. Throws if they were measured in different runs. */
export function oneOriginOf(run: Run, [first, ...others]: readonly [string, ...string[]]): Origin {
  const origin = originOf(run, first);
  // The load before a run tells two runs on one machine apart.
  const runOf = ({ commit, machine }: Origin): string => JSON.stringify([commit, machine]);
  if (others.some((part) => runOf(originOf(run, part)) !== runOf(origin)))
    throw new Error(`the README's figures must come from one run: use --only ${[first, ...others].join()}`);
  return origin;
}

function originOf({ origins }: Run, name: string): Origin {
  const origin = origins.find(({ part }) => part === name);
  if (origin === undefined) throw new Error(`the run has not measured the part ${name}`);
  return origin;
}

/** The facts that seldom differ between parts, for the top of the page. */
export function systemText({ plan, origins }: Run): string {
  const alternatives = new Intl.ListFormat('en', { type: 'disjunction' });
  const all = (fact: (origin: Origin) => string | number): string =>
    alternatives.format(new Set(origins.map((origin) => String(fact(origin)))));
  const memoryGiB = all(({ machine }) => machine.memoryGiB);
  const kernel = all(({ machine }) => machine.kernel);
  const etcd = all(({ machine }) => machine.etcd);
  const group = all(({ tlsGroup }) => tlsGroup);
  const text = `Each part ran on one machine with ${memoryGiB} GiB, etcd ${etcd} and Linux ${kernel}.\nTLS negotiated the key exchange group ${group}.`;
  return plan === 'tiny' ? `**This is a trial run with \`--tiny\`: its figures mean nothing.** ${text}` : text;
}
