/** A commit that counts as released: the data that it stored must keep opening. */
export interface Release {
  /** As in docs/reference/versions.md. */
  readonly version: string;
  readonly commit: string;
  /** The highest version of the ledger's rules that its servers know. */
  readonly ledgerVersion: number;
}

/** The oldest first. */
export const releases: readonly Release[] = [
  { version: '0.0.0', commit: '2bdd233df199728e985bf163e0c27d901dd33f25', ledgerVersion: 5 },
  { version: '0.1.0', commit: 'af396807331ab5590aceebd0e1da9ab18df274a2', ledgerVersion: 8 },
  { version: '0.2.0', commit: 'd762ab83a8402ec9ac18f9a5fd509a112e5b8bde', ledgerVersion: 10 },
  { version: '0.3.0', commit: 'c198c2b83ba42713a662ad62870d7d703f06ce78', ledgerVersion: 11 },
  { version: '0.4.0', commit: '06ec0d3d5c892dca4c92d00bedfd953b150f5f4c', ledgerVersion: 12 },
  { version: '0.5.0', commit: 'bb03db6fa2a3a5c4d154082b2cc0f16a478519b2', ledgerVersion: 12 },
  { version: '0.6.0', commit: '0c2be28912e2364d548151b90e5999cc2d833c16', ledgerVersion: 12 },
  { version: '0.7.0', commit: 'ff9044db88943060d704e9a8f31831c3f7a1a7bc', ledgerVersion: 12 },
  { version: '0.8.0', commit: '6a4e7c1c21366b5745d855674faaf82f3853713e', ledgerVersion: 13 },
  { version: '0.9.0', commit: 'c90dc8646d4ddadf959820d460594e7d56679d58', ledgerVersion: 14 },
  { version: '1.0.0', commit: 'a98d24ddabb185db0919ef133ec0250ba7f0c049', ledgerVersion: 15 },
  { version: '1.1.0', commit: 'a1e93e1ef18335fcadd8d2bc35fc6c0a39c52499', ledgerVersion: 15 },
];

/**
 * The release that is being made from the working tree, once its sample of stored data is written. It joins
 * {@link releases} when its commit is known.
 */
export const upcomingRelease: Omit<Release, 'commit'> | undefined = { version: '2.0.0', ledgerVersion: 16 };

/** The only release whose programs must keep working. */
export const previousRelease: Release = releases.at(-1)!;
