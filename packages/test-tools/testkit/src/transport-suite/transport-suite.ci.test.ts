import type { TransportFactory } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { memoryWorld } from '../memory-transport/memory-world.ts';
import { type CollectedCase, collectCases } from '../suite/collected-cases.ts';
import { casesWithoutMutant, missedBy } from '../suite/mutants.ts';
import { broken } from './testing/broken-transport.ts';
import { closingWith, transportMutants } from './testing/transport-mutants.ts';
import { testTransport } from './transport-suite.ts';
import type { TransportCapabilities, TransportCapability } from './transport-world.ts';

/** The capabilities of the memory transport. */
const manifest: TransportCapabilities = {
  canAbort: true,
  seesOrderlyEnd: true,
  hasPorts: true,
  canHalfOpen: true,
  seesRefusal: true,
  canHangDial: true,
  showsCertificate: false,
};

/** The suite's cases on the memory transport behind `wrap`. */
function casesOf(
  wrap: (factory: TransportFactory) => TransportFactory = broken({}),
  capabilities: TransportCapabilities = { ...manifest },
): CollectedCase[] {
  const makeWorld = () => Promise.resolve(memoryWorld({ wrap }));
  return collectCases((runner) => testTransport(runner, { name: 'broken', capabilities, makeWorld }));
}

/** The names of the capabilities whose cases fail. */
async function wrongCapabilities(cases: readonly CollectedCase[]): Promise<string[]> {
  const wrong: string[] = [];
  for (const { name, run } of cases.filter((one) => one.name.startsWith('capabilities ')))
    if ((await run()) !== undefined) wrong.push(name.replace('capabilities ', ''));
  return wrong;
}

describe('transport suite', () => {
  it('passes a wrapper that breaks nothing', async () => {
    for (const { name, run } of casesOf()) expect([name, await run()]).toEqual([name, undefined]);
  });

  it('passes a transport whose close messages are short', async () => {
    const cases = casesOf(closingWith('Closed.')).filter(({ name }) => name.startsWith('close event'));
    for (const { name, run } of cases) expect([name, await run()]).toEqual([name, undefined]);
  });

  it('blames a blank close message on the promise about that message, and on no other', async () => {
    const failed: string[] = [];
    for (const { name, promise, run } of casesOf(closingWith(' ')))
      if (name.startsWith('close event') && (await run()) !== undefined) failed.push(promise);
    expect([...new Set(failed)]).toEqual(['One sentence for the log.']);
  });

  it.each(transportMutants)('notices a transport that $deed', async (mutant) => {
    expect(await missedBy(mutant, casesOf(mutant.broken))).toEqual([]);
  });

  it('has a mutant for every case', () => {
    // The memory transport has no sockets. examples/unix-transport has the mutants of the cases that need them.
    const cases = casesOf().filter(({ name }) => !name.includes('[skipped without '));
    expect(casesWithoutMutant(transportMutants, cases)).toEqual([]);
  });

  it.each(Object.keys(manifest) as TransportCapability[])('notices a manifest that is wrong in %s', async (name) => {
    const wrong = !manifest[name];
    expect(await wrongCapabilities(casesOf(undefined, { ...manifest, [name]: wrong }))).toEqual([`${name}: ${wrong}`]);
  });

  it('notices a transport that can do less than it declares, and a wrong manifest', async () => {
    const cannotAbort = broken({ connection: (inner) => ({ abort: () => inner.close() }) });
    expect(await wrongCapabilities(casesOf(cannotAbort))).toContain('canAbort: true');
    const cannotEnd = broken({ connection: (inner) => ({ close: () => inner.abort() }) });
    expect(await wrongCapabilities(casesOf(cannotEnd))).toContain('seesOrderlyEnd: true');
    const { canAbort, ...rest } = manifest;
    // @ts-expect-error A JavaScript caller gets no type error for this.
    const misspelt: TransportCapabilities = { ...rest, canAbrot: canAbort };
    expect(await wrongCapabilities(casesOf(undefined, misspelt))).toContain('are all named');
  });

  it('freezes the manifest', () => {
    const capabilities = { ...manifest };
    casesOf(undefined, capabilities);
    expect(() => Object.assign(capabilities, { canAbort: false })).toThrow(TypeError);
  });
});
