import type { Question } from '@lic/common/src/command-line/questions.ts';
import { expect, it } from 'vitest';
import { type ReplacementOptions, replacedRank } from './replaced-rank.ts';

const address = (n: number): string => `tls://192.0.2.${n}:7411`;
const list = (...all: number[]): string => all.map((n) => `192.0.2.${n}`).join();

/** The new list, and whether a question was needed, which the second server answers. */
async function outcome(options: ReplacementOptions) {
  let isAsked = false;
  const ask = async <Value>({ given, read }: Question<Value>): Promise<Value> => {
    isAsked = given === undefined;
    return read(given ?? list(2));
  };
  return { ...(await replacedRank(options, [1, 2, 3].map(address), { ask })), isAsked };
}

it.each([
  ["the dead server's address", { servers: list(1, 2, 3), as: list(3) }, [1, 2, 3], 3, false],
  ['a new address in its place', { servers: list(1, 2, 4), as: list(4) }, [1, 2, 4], 3, false],
  ['a new address in another place', { servers: list(2, 3, 4), as: list(4) }, [4, 2, 3], 1, false],
  ['the old list', { servers: list(1, 2, 3), as: list(4) }, [1, 4, 3], 2, true],
  ['no list', { as: list(4) }, [1, 4, 3], 2, true],
  ['--replaces', { as: list(4), replaces: list(1) }, [4, 2, 3], 1, false],
  ['other names for the survivors', { servers: list(8, 4, 9), as: list(4) }, [8, 4, 9], 2, false],
  ['two new addresses', { servers: list(2, 4, 5), as: list(5) }, [4, 2, 5], 3, false],
])('finds the replaced server with %s', async (_, options, servers, rank, isAsked) => {
  expect(await outcome(options)).toEqual({ servers: servers.map(address), rank, isAsked });
});

it("refuses an unknown server, and a survivor's address", async () => {
  await expect(outcome({ as: list(4), replaces: list(9) })).rejects.toThrow('not one of the servers');
  await expect(outcome({ as: list(1), replaces: list(2) })).rejects.toThrow('address of another server');
});
