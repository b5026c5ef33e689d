import manifest from '../../package.json' with { type: 'json' };

/** The version in this package's manifest, at the time of the build. */
export const productVersion: string = manifest.version;
