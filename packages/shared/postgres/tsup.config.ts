import { preset } from '../../../tooling/bundling/tsup.ts';

export default preset();
