import type { FileKind } from '@lic/common/src/files/file-kinds.ts';
import { readAnyText } from '@lic/common/src/files/read-file.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { otherMakerOf } from '@lic/flexnet';
import type { DecodedText } from '@lic/text/internal';

/** Reads a file to convert. Throws a usage error that names the maker if it belongs to another license manager. */
export async function readFlexnetFile(path: string, kind: FileKind): Promise<DecodedText> {
  const read = await readAnyText(path, kind);
  const other = otherMakerOf(read.text);
  if (other === undefined) return read;
  throw usageError(`${path} is ${other.kind} (see line ${other.line}). Only FlexNet files can be converted.`);
}
