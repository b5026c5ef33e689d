// The sources of the bindings on top of the C client. The header for C++ is in the C client's archives too.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { archiveSources } from './client-archive.mjs';
import { write } from './files.mjs';

/** The files of each archive that are not in its own directory. */
const borrowed = { cpp: ['LICENSE', 'clients/c/include/lic.hpp'], dotnet: ['LICENSE'], fortran: ['LICENSE'] };

/** Resolves to the paths of the archives. @param {string} directory */
export const packBindings = (directory) =>
  Promise.all(
    Object.entries(borrowed).map(([language, files]) =>
      archiveSources(
        join(root, 'clients', language),
        join(directory, `lic-${language}-${manifestOf(root).version}`),
        files,
      ),
    ),
  );

/** @param {string} version */
export const setDotnetVersion = (version) => {
  const project = join(root, 'clients/dotnet/Lic/Lic.csproj');
  write(project, readFileSync(project, 'utf8').replace(/(?<=<Version>)[^<]+/, version));
};
