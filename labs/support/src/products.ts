import { join } from 'node:path';
import { cppProduct, dotnetProgram, fortranProduct, missingFor } from './bindings-build.ts';
import { needs } from './built-once.ts';
import { missingForC, releaseBuildOfC } from './c-build.ts';
import { buildJavaProgram, missingForJava } from './java-build.ts';
import { builtPython, pythonInterpreter } from './python-build.ts';
import { inRepository } from './repository.ts';

/**
 * The example product of a language: `hold FEATURE`, for the vendor `acme` with the key in `LIC_VENDOR_KEY`. It prints
 * `granted`, then the seat's state for each line of input. When its input ends it checks in, and exits with 0, or with
 * 3 if it ever lost the seat.
 */
export interface Product {
  readonly language: string;
  /** The reason for skipping its tests. Empty if the language's tools are installed. */
  readonly missing: () => string;
  /** Builds the product if necessary. Resolves to its command line, without the feature. */
  readonly command: () => Promise<readonly string[]>;
  readonly env?: Readonly<Record<string, string>>;
  /** The names of the client's threads, if the language's runtime has threads that wake by themselves. */
  readonly threads?: RegExp;
}

/** One product in each language that can take a seat. */
export const products: readonly Product[] = [
  { language: 'C', missing: missingForC, command: async () => [join(await releaseBuildOfC(), 'tests/hold')] },
  { language: 'C++', missing: missingFor.cpp, command: cppProduct },
  { language: 'C#', missing: missingFor.dotnet, command: () => dotnetProgram('Hold'), threads: /^(?!\.NET)/ },
  { language: 'Fortran', missing: missingFor.fortran, command: fortranProduct },
  {
    language: 'JavaScript',
    missing: () => '',
    command: async () => [process.execPath, inRepository('labs/support/dist/hold-product.js')],
  },
  {
    language: 'Java',
    missing: missingForJava,
    command: () => buildJavaProgram('clients/java/examples/Hold.java'),
    threads: /^lic-/,
  },
  {
    language: 'Python',
    missing: () => needs('python3'),
    command: async () => [await pythonInterpreter(), join(await builtPython(), 'hold.py')],
  },
];
