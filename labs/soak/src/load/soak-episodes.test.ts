import type { Episode } from '@lic/fault-lab/nemesis/plan';
import { expect, it } from 'vitest';
import { soakEpisodes, steadyEpisodes } from './soak-episodes.ts';

const clientHosts = ['desk-1', 'desk-2', 'desk-3'];

function first(episodes: Iterable<Episode>, count: number): readonly Episode[] {
  const taken: Episode[] = [];
  for (const episode of episodes) if (taken.push(episode) === count) break;
  return taken;
}

it('ends no process that is watched for leaks, whatever the seed', () => {
  for (let seed = 0; seed < 50; seed++) {
    const faults = first(steadyEpisodes(seed, clientHosts), 40).flatMap((episode) => episode.faults);
    const ended = ['kill', 'powerCut', 'clockOff', 'restored', 'emptied', 'damaged'];
    expect(faults.filter(({ kind }) => ended.includes(kind))).toEqual([]);
    expect(faults.filter(({ kind, restarts }) => kind === 'diskFull' && restarts)).toEqual([]);
    expect(new Set(faults.flatMap(({ kind, host }) => (kind === 'killClients' ? [host] : [])))).toEqual(
      new Set(['desk-3']),
    );
  }
});

it('lets all clients reconnect between episodes', () => {
  for (const { pauseMs } of first(soakEpisodes(1, clientHosts), 100)) expect(pauseMs).toBeGreaterThanOrEqual(10_000);
});

it('generates the same episodes from the same seed, and others from another', () => {
  const play = (seed: number) => first(steadyEpisodes(seed, clientHosts), 40);
  const outcome = play(1);
  expect(play(1)).toEqual(outcome);
  expect(play(2)).not.toEqual(outcome);
});
