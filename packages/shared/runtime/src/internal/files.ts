// Files and paths on Node, for lic's own packages. They may change in any version.
export { asideName } from '../files/aside-name.ts';
export { replaceAtomically } from '../files/atomic-replacement.ts';
export { retryWhileBusy } from '../files/busy-file.ts';
export { createFile, type FileAccess } from '../node/create-file.ts';
export { moveFile, replaceFileWith, syncDirectory } from '../node/files.ts';
export { looksLikeSecret, looksUnexpanded, redactedPath, redactedPathAdvice } from '../node/mistaken-paths.ts';
export { setPrivateAcl, setPrivateAclSync } from '../node/private-acl.ts';
export { packageRootOf } from '../node/secrets/exposure.ts';
export { appendRules, selfRule } from '../node/secrets/ignore-file.ts';
export { assertKeepsFilesPrivate } from '../node/secrets/private-modes.ts';
export {
  ignoreInClones,
  ignoreSecret,
  protectSecret,
  whySecretIsExposed,
  writeSecretFile,
} from '../node/secrets/secret-files.ts';
export { isTracked, workTreeOf } from '../node/secrets/work-tree.ts';
export { isWorkingDirectoryGone } from '../node/working-directory.ts';
