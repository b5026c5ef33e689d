/** The end of a key. It takes effect between the two instants, UTC ms. */
export interface KeyEnd {
  readonly code: 'KEY_REMOVED' | 'KEY_REPLACED' | 'KEY_EXPIRED' | 'KEY_REQUIRED';
  readonly earliestMs: number;
  latestMs: number;
}

/** A key that somebody has entered: the license key, or a personal key. */
export interface TeamKey {
  readonly text: string;
  /** Undefined for the license key. */
  readonly name: string | undefined;
  readonly ends: KeyEnd[];
}
