/** Runs the bundled command as this process. The command checks the plug-ins. */
export function launch(plugIns?: object): Promise<void>;
