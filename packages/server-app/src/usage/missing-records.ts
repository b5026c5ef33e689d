import { type AddedLine, hashesOf, usageFileName } from '@lic/core';
import type { PeerId } from '@lic/interfaces';
import { numberOf, timeOf } from './record-file.ts';
import type { UsageFolder, UsagePage } from './usage-folder.ts';
import type { UsagePeers } from './usage-peers.ts';

/** The outcome of asking the other servers for the records after the folder's last one. */
export type Fetched =
  /** Records were added to the folder, or cut off because the others' record differs. */
  | 'changed'
  /** No reachable server has them. */
  | 'later'
  /** All servers have answered, and have only records from this one on. */
  | { readonly next: number }
  /** All servers have answered, and none has more. */
  | 'nowhere';

/**
 * Fetches the records after the folder's last one. The peers are asked for that one as well: if theirs differs, the folder is of another record, and its newest
 * file is set aside. If no server has it any more, the next record is taken unchecked.
 */
export async function fetchMissing(folder: UsageFolder, peers: UsagePeers): Promise<Fetched> {
  const { records, hash } = folder;
  const hasLast = records > 0 && hash !== '';
  let areAllAsked = true;
  let next = 0;
  for (const peer of peers.others()) {
    const page = await readTwoOrMore(peers, peer, hasLast ? records : records + 1).catch(() => undefined);
    if (page === undefined) {
      areAllAsked = false;
    } else if (page.lines.length === 0) {
      if (page.first > records && (next === 0 || page.first < next)) next = page.first;
    } else if (hasLast && hashesOf('', page.lines[0]!)?.found !== hash) {
      await folder.cut(folder.startOf(records));
      return 'changed';
    } else {
      const lines = followers(hasLast ? page.lines.slice(1) : page.lines, { records, hash });
      if (lines.length === 0) continue;
      await folder.append(lines);
      return 'changed';
    }
  }
  if (!areAllAsked) return 'later';
  return next > 0 ? { next } : 'nowhere';
}

/** A long record, such as a large license, fills a page alone. The next page is added then, or the caller would never get past it. */
async function readTwoOrMore(peers: UsagePeers, peer: PeerId, from: number): Promise<UsagePage> {
  const page = await peers.read(peer, from);
  if (page.lines.length !== 1 || page.records <= from) return page;
  return { ...page, lines: [...page.lines, ...(await peers.read(peer, from + 1)).lines] };
}

/** The lines that follow from the record `end`, up to the first that does not. Where the hash of `end` is not known ('') any line may be the first. */
function followers(texts: readonly string[], end: { readonly records: number; readonly hash: string }): AddedLine[] {
  const lines: AddedLine[] = [];
  let before = end.hash;
  for (const line of texts) {
    const n = end.records + 1 + lines.length;
    const hashes = hashesOf(before, line);
    if (hashes === undefined || (before !== '' && hashes.found !== hashes.expected) || numberOf(line) !== n) break;
    before = hashes.found;
    const isFirst = line.startsWith(`{"n":${n},"after":`);
    lines.push(isFirst ? { n, line, file: usageFileName(n, timeOf(line)) } : { n, line });
  }
  return lines;
}
