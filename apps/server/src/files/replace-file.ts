import { runtime } from '@lic/runtime';
import { replaceFileWith } from '@lic/runtime/internal/files';

/** Replaces a file atomically and durably. It gets exactly this mode, whatever the umask. */
export function replaceFile(path: string, text: string, mode = 0o644): Promise<void> {
  return replaceFileWith(path, { runtime, mode }, (file) => file.chmod(mode).then(() => file.writeFile(text)));
}
