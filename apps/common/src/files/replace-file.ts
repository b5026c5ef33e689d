import { writeFile } from 'node:fs/promises';
import { runtime } from '@lic/runtime';
import { type FileAccess, ignoreSecret, replaceFileWith } from '@lic/runtime/internal/files';

/** Replaces a file atomically and durably. It gets exactly this mode, whatever the umask. Git and npm ignore a private file. */
export async function replaceFile(
  path: string,
  contents: string | AsyncIterable<Uint8Array>,
  mode: FileAccess = 0o644,
): Promise<void> {
  if (mode === 'private') await ignoreSecret(path);
  await replaceFileWith(path, { runtime, mode }, async (file) => {
    if (mode !== 'private') await file.chmod(mode);
    await (typeof contents === 'string' ? file.writeFile(contents) : writeFile(file, contents));
  });
}
