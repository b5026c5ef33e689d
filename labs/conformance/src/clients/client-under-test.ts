/** How a driver starts. */
export interface DriverCommand {
  readonly argv: readonly string[];
  readonly directory: string;
}

/** A client library that the suite can test. */
export interface ClientUnderTest {
  /** Selects it on the command line. */
  readonly id: string;
  /** For people. */
  readonly name: string;
  /** Why it can't run here, such as `needs cmake`. Empty if it can. */
  readonly missing: string;
  /** Builds its driver. */
  build(): Promise<DriverCommand>;
}
