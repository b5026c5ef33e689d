/** A run that failed once, and must not again. */
export interface Regression {
  readonly seed: number;
  readonly seconds: number;
  /** The bug that it found. */
  readonly found: string;
}

/**
 * Seeds that failed once. They run with every test. A change of the workload makes a seed draw another run, so each bug also has a test beside the
 * code that had it.
 */
export const regressions: readonly Regression[] = [
  {
    seed: 196_697_167,
    seconds: 10,
    found: 'seats lingered for as long as the clock of a server that is alone had been ahead',
  },
  {
    seed: 1_775_027_105,
    seconds: 10,
    found: 'who could have shared a seat waited for one that a policy did not let them have',
  },
  {
    seed: 1_750_316_098,
    seconds: 10,
    found:
      'a crowd asked for more than servers can do that were told to send one entry at a time, and nobody was served in time',
  },
  {
    seed: 2_726_374_564,
    seconds: 10,
    found: 'a checkout that too few tokens were left for was taken for one that was denied although all were free',
  },
  {
    seed: 170,
    seconds: 8,
    found:
      'who takes every seat in the end had some of the tokens already, for a feature whose own seats still lingered',
  },
  {
    seed: 702,
    seconds: 30,
    found: 'the auditor of the simulation asked before checkouts had opened',
  },
  {
    seed: 604,
    seconds: 30,
    found: 'nobody in control within ten seconds after two power cuts and an emptied disk',
  },
  {
    seed: 95_075,
    seconds: 10,
    found: 'a server repaired in place stood in its own way: the lock that it could not remove from a read-only disk',
  },
  {
    seed: 90_054,
    seconds: 10,
    found: 'nobody answered a crowd for ten seconds that asked for more than one entry at a time can give',
  },
  {
    seed: 410_030,
    seconds: 10,
    found: 'a drained server, whose log was the longest, left the others without control for three election timeouts',
  },
  {
    seed: 73_382_127,
    seconds: 10,
    found: 'nobody in control in time: one entry at a time over slow links, which no product does',
  },
  {
    seed: 51_749_240,
    seconds: 10,
    found: 'a server that was still stopping was taken for a healthy one',
  },
  {
    seed: 229,
    seconds: 10,
    found:
      "a leap of license time was taken for unaccepted where the operator's word was heard, but its command came later",
  },
  {
    seed: 22_069_440,
    seconds: 10,
    found:
      'an emptied server let go of the one in control, which had come with a later license, as soon as it had the first license from the log',
  },
  {
    seed: 160_354_460,
    seconds: 10,
    found: 'nobody in control in time: a few entries at a time over slow links, which no product does',
  },
  {
    seed: 183_165_085,
    seconds: 10,
    found: 'a laptop had an address that is none, of which policies say nothing',
  },
  {
    seed: 10_935_559,
    seconds: 10,
    found: 'a checkin whose session was superseded meanwhile was taken for a bug: nobody knows what became of it',
  },
  {
    seed: 136_433_139,
    seconds: 10,
    found: 'a seat that lingered for all who share it was taken for one that only the same user may take again',
  },
  {
    seed: 140_151_276,
    seconds: 10,
    found: 'a server that was being exchanged signed a borrow, by a license that did not name it any more',
  },
  {
    seed: 65_955_077,
    seconds: 10,
    found: 'a machine was exchanged although the license that named the new one had been replaced since',
  },
  {
    seed: 187_657_211,
    seconds: 10,
    found:
      'an older copy of a disk, from before a server was exchanged, could never be refilled: it did not know the new server',
  },
  {
    seed: 25_658_445,
    seconds: 10,
    found:
      'what had begun a session that was given up since came late over a relay, and its seat was taken for one that nobody had asked for',
  },
  {
    seed: 5_000_118,
    seconds: 10,
    found: 'a drafter had an address that is none, of which policies say nothing',
  },
  {
    seed: 255_920_369,
    seconds: 10,
    found:
      'who takes every seat in the end did not wait for one that lingered by a license time which wrong clocks had moved on',
  },
  {
    seed: 229_213_373,
    seconds: 10,
    found: 'the plan allowed one entry for each sync of a slow disk, so commands waited for longer than a lease',
  },
  {
    seed: 1_101_889_539,
    seconds: 10,
    found: 'the reference model accepted an act by the admin.token of a server that a reload had just replaced',
  },
];
