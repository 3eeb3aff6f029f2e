// The messages between the page and the module, for checking the scripts with `tsc`. `src/lib.rs` handles them.

interface Experiment { scenario: string; seed: string; start_up_seed: string }
interface Opened { experiment: Experiment; build?: string | null; fingerprint?: string | null }

/** A built-in scenario, or files in Base64 by their paths. */
interface Source { library?: string; question?: string; files?: Record<string, string>; corrections?: Record<string, string> }
interface Goal { survive: string[]; max_outage: string; max_lost: string; migration: boolean }

/** Milliseconds from the end of the warm-up. A permanent fault has no duration. */
interface Period { at: number; duration: number | null }
interface ScheduledFault extends Period { id: number; text: string; is_step: boolean; is_move: boolean }
type Target = { type: "link"; from: string; to: string } | { type: "site" | "process"; name: string };
/** The lines that follow a fix, by their labels, such as `Price`, `Run` and `Edit`. */
type FixRows = [label: string, lines: string[]][];
interface Fix { text: string; rows: FixRows; experiment: Experiment }
type Edit =
  | { type: "set"; settings: string }
  | { type: "add-server"; server: string; site: string }
  | { type: "add"; target: Target; action: string; period: Period }
  | { type: "move"; faults: number[]; period: Period }
  | { type: "delete"; faults: number[] }
  | { type: "seed"; seed: string };

interface Layout { name: string; title: string; summary: string; sites: { name: string; servers: number }[] }
interface Question { name: string; topic: string; text: string; story: string }
interface Catalogue { build: string; questions: Question[]; layouts: Layout[]; bugs: { name: string; summary: string }[] }

interface AuditPage {
  html: string;
  runs: { scenarios: string[]; tables: ({ scenario: number; seed: number } | null)[][][] };
}
interface AuditInput { warnings: string[]; values: Record<string, string | null>; migrates: boolean }
interface AuditFix { changes: string[]; rows: FixRows; scenario: string; plans: [name: string, text: string][] }

interface RunVerdict {
  experiment: Experiment;
  name: string;
  title: string;
  description: string;
  header: Verdict;
  figures: [label: string, value: string][];
  fingerprint: string;
}
interface Found {
  experiment: Experiment; is_wanted: boolean; is_minimal: boolean; has_dropped_steps: boolean; faults_before: number; faults: number;
}

/** All that a reload or a link keeps of an experiment: its comparison, its history, the cursor and the story. */
interface ExperimentState { experiment: Experiment; before?: Experiment; earlier: Experiment[]; at?: number; story?: string }
/** The run to show next. Without `before`, it is compared with the current one. */
interface Next extends Partial<ExperimentState> { experiment: Experiment; edit?: Edit; notice?: (run: RunVerdict) => string }

/** The fields and the result of each type of request. */
interface Requests {
  catalogue: [object, Catalogue];
  classify: [{ source: Source }, { is_scenario: boolean; is_run: boolean }];
  audit: [{ source: Source; goal: Goal }, { page: AuditPage; headline: string; fix: AuditFix | null }];
  open: [{ source: Source }, Opened];
  follow: [{ link: string }, Opened];
  run: [
    { experiment: Experiment; edit?: Edit },
    {
      verdict: RunVerdict; html: string; faults: ScheduledFault[]; settings: Record<string, string>;
      /** The sites that can get another server; `null` if none can. */
      sites: string[] | null;
      failover: [standby: string, primary: string] | null;
    },
  ];
  verdict: [{ experiment: Experiment }, RunVerdict];
  changes: [{ before: Experiment; after: Experiment }, string[]];
  explain: [{ experiment: Experiment; source?: Source }, { header: Verdict; fixes: Fix[] }];
  search: [
    { experiment: Experiment; wanted: string; budget: string; first_seed: number },
    { schedules: number; found: Found | null; worst: Experiment | null },
  ];
  "share-audit": [{ source: Source; goal: Goal }, { link: string | null; scenario: string }];
  "follow-audit": [{ link: string }, { scenario: string; goal: Goal }];
  share: [{ experiment: Experiment }, string];
  record: [{ experiment: Experiment }, { file: string; fingerprint: string }];
}

interface Update { progress?: { what: string; done: number; total: number }; input?: AuditInput; page?: AuditPage; verdict?: RunVerdict }

/** Sends a request to a worker. */
type Ask = <K extends keyof Requests>(
  type: K, fields: Requests[K][0], onUpdate?: (update: Update) => void
) => Promise<Requests[K][1]>;

/** The window of an embedded report. Only that of a run has a timeline. */
type ReportWindow = Window & typeof globalThis & { timeline: Timeline };

declare module "*/faultline.js" {
  export default function initialise(options: { module_or_path: WebAssembly.Module }): Promise<unknown>;
  export function handle(request: string): string;
}
