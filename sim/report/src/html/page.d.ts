// Types for checking the page's scripts with `tsc`. The data types mirror `data.rs`, which documents the fields.
/// <reference types="uplot" />

interface Interval { from: number; to: number }
interface Stretch extends Interval { state: string; more: string }

interface Lane {
  name: string;
  host: string;
  host_id: number;
  site: string;
  kind: string;
  states: Stretch[];
  session: Stretch[];
  leader_counts: [at: number, count: number][];
}

type LinkEffect = "cut" | "filtered" | "slow";

interface NetworkFault {
  kind: LinkEffect;
  label: string;
  paths: [from: number[], to: number[]][];
  flap: [down: number, up: number] | null;
}

interface FaultBand extends Interval {
  name: string;
  text: string;
  incident: string;
  open: boolean;
  lanes: number[];
  network: NetworkFault | null;
}

interface StepBand { name: string; text: string; planned: number | null; ran: [from: number, to: number] | null; outcome: string }

interface Curve { name: string; tone: string | null; values: (number | null)[] }
interface Points { name: string; tone: string; values: [at: number, value: number][] }

interface Plot {
  title: string;
  label: string;
  unit: string;
  scale: "linear" | "rate" | "stacked" | "log";
  at: number[];
  curves: Curve[];
  points: Points[];
}

type Status = "pass" | "degraded" | "fail";
interface VerdictItem { text: string; status: Status | null; at: number | null }

/** Mirrors `header.rs`. */
interface Verdict {
  status: Status;
  headline: string;
  summary: string;
  block: string;
  harm: "unaffected" | "interrupted" | "failed" | "down" | "data-lost";
  rows: { label: string; collapsed: boolean; items: VerdictItem[] }[];
  scenes: Scene[];
}

/** The changes of a value, in order of time. */
type Changes<T> = [since: number, value: T][];

/** Mirrors `scenes.rs`. */
interface Scene {
  id: string;
  title: string;
  steps: { at: number; text: string; lanes: number[] }[];
  opening: number;
  partitions: PartitionScene[];
  panels: StateTable[];
  servers: number[];
  has_dynamic_quorum: boolean;
}
interface PartitionScene {
  name: string;
  epochs: number[];
  replicas: {
    lane: number;
    offsets: Changes<[leo: number, hw: number]>;
    standing: Changes<{ leads: number | null; is_in_sync: boolean; has_log: boolean; parts: [start: number, branch: number][] } | null>;
  }[];
  exposures: Changes<{ branch: number; offsets: [first: number, end: number]; records: number; is_lost: boolean }[]>;
  mirrored: Changes<number>;
  min_isr: Changes<number>;
  resolution_ms: number;
}
interface StateTable { title: string; rows: [name: string, lane: number | null, states: Changes<string>][] }

/** A panel that shows the state at the cursor, and highlights the `marked` lanes. */
interface Drawing { element: HTMLElement; draw(at: number, marked: number[], network: Network): void }

interface Stories {
  /** Shows the first step of a story, or else of the first story. */
  open(id?: string): void;
  /** Returns the lanes that the step at the cursor marks. */
  draw(at: number): number[];
  /** Returns the id of the story that is shown, unless it is the first. */
  chosen(): string | undefined;
}

interface Run extends Interval {
  faults: FaultBand[];
  steps: StepBand[];
  links: { from: string; to: string; delay_ms: number }[];
  lanes: Lane[];
  plots: Plot[];
}

/** Visible time range, and the time under the cursor. */
interface View extends Interval { at: number }

/** Disturbance of the packets in one direction. */
interface Disturbance { kind: LinkEffect; label: string }
/** A disturbance with the labels of the faults that add up to it. */
interface Combined extends Disturbance { parts: string[] }

/** State of the network at one time. */
interface Network {
  /** Worst disturbance of the packets from one host to another. */
  between(from: number, to: number): Disturbance | null;
  /** Disturbance of the packets from one site to another. `partial` if it spares some of their hosts. */
  betweenSites(from: string, to: string): (Disturbance & { partial: boolean }) | null;
  /** Hosts that are cut from all others in both directions, while the rest of their site is not. */
  isolated: Set<number>;
  /** Disturbed directions that neither an isolated host nor the link between two sites explains. */
  hostPaths: (Disturbance & { from: number; to: number })[];
}

/** Actions that charts can ask of the page. */
interface Controls {
  look(from: number, to: number): void;
  moveCursor(at: number): void;
  tickStep(span: number, width: number): number;
}

/** The part of a run's report that an embedding page controls, as `window.timeline`. */
interface Timeline extends Omit<Controls, "tickStep"> {
  run: Run;
  view: View;
  goTo(at: number): void;
  stories: Stories | null;
  onDraw(draw: () => void): void;
  /** Removes the rows of faults, for a page that draws its own. */
  hideFaults(): void;
}

interface AuditEntry { label: string; lines: string[]; is_code: boolean }
interface AuditSite { name: string; brokers: number[]; voters: number[]; links: string[]; is_needed: boolean | null }
interface AuditPartitions {
  title: string;
  topics: string[];
  classes: [description: string, weakness: string][];
  rows: [topic: number, number: number | null, kind: number, replicas: number[], today: string][];
}

declare const faultline: {
  head(audit: { title: string; badge: string; headline: string; clean: boolean; entries: AuditEntry[] }): void;
  parts: {
    list(part: { title: string; entries: AuditEntry[] }): Node[];
    sites(part: { title: string; voters: string; sites: AuditSite[] }): Node[];
    partitions(part: AuditPartitions): Node[];
  };
  by(id: string): HTMLElement;
  make<K extends keyof HTMLElementTagNameMap>(
    tag: K, properties: Partial<HTMLElementTagNameMap[K]>, ...children: (Node | string)[]
  ): HTMLElementTagNameMap[K];
  svg(tag: string, attributes: Record<string, string | number>, text?: string): SVGElement;
  rich(text: string): (Node | string)[];
  colour(name: string): string;
  rowsOf(block: string): HTMLElement[];
  header(title: string, verdict: { tone: string; badge: string; headline: string; details: Node[] }): void;
  states: {
    moment(at: number): string;
    first<T>(list: T[], holds: (item: T) => boolean): number;
    find<T extends Interval>(intervals: T[], at: number): T | null;
    valueAt<T>(changes: Changes<T>, at: number): T | undefined;
    union(intervals: Interval[]): Interval[];
    serverName(lane: Lane): string;
    isActive(fault: FaultBand, at: number): boolean;
    colourOf(stretch: Stretch): string | null;
    describe(stretch: Stretch): string;
    legend(run: Run): HTMLElement[];
  };
  verdict(title: string, verdict: Verdict, goTo: (at: number) => void): void;
  network(lanes: Lane[], faults: NetworkFault[]): Network;
  topology(run: Run): { draw(at: number, marked: number[]): Network; layout(): void };
  steps(scenes: Scene[], controls: { moveCursor(at: number): void; onScene(scene: Scene): void }): Stories;
  replicas(run: Run, partition: PartitionScene): Drawing;
  controllers(run: Run, scene: Scene): Drawing;
  table(run: Run, table: StateTable): Drawing;
  charts(run: Run, turns: { at: number }[], controls: Controls): {
    draw(view: View): void;
    resize(left: number, width: number): void;
    repaint(): void;
  };
};
