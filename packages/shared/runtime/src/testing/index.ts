// Under Node, `@lic/runtime` is the other runtime.
export { runtime as browserRuntime } from '../browser.ts';
