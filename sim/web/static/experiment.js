/** The experiment view: a run whose faults and settings the user changes. */
import { audit } from "./audit.js";
import { showControls } from "./controls.js";
import { encode } from "./files.js";
import { addLinks } from "./manual.js";
import { FORGETFUL, recall, remember } from "./memory.js";
import { addPlayback } from "./playback.js";
import { askForSearch, forgetSearches } from "./search.js";
import { RECEIVED, readLink, shareRun } from "./share.js";
import { stage } from "./stage.js";
import { status } from "./status.js";
import { showChanges, showFigures, showFixes, showHeader } from "./summary.js";
import { addTargets } from "./targets.js";
import { addTrack } from "./track.js";
import { reveal, show } from "./views.js";

const { by, rich } = faultline;
const task = status("experiment-status");
const frame = stage("experiment-stage", "Story, replicas, topology and timeline of the run");
const view = by("view-experiment");
const [undo, search, auditing, sharing] = ["undo", "search", "experiment-audit", "share"].map((id) => /** @type {HTMLButtonElement} */ (by(id)));
const [setting, seed] = ["setting", "seed"].map((id) => /** @type {HTMLInputElement} */ (by(id).querySelector("input")));
/** Seconds at which the cursor starts in a run without faults. */
const FIRST_CURSOR = 10;

/** @typedef {Requests["run"][1]} Ran */
/** @type {Ran | null} The run whose report is shown. */
let current = null;
/** @type {RunVerdict | undefined} The run that it is compared with. */
let compared;
/** @type {Experiment[]} The experiments before each change. */
let earlier = [];
/** @type {Source | undefined} The files that the experiment was opened from. The edits of a fix name them. */
let files;

/** @param {string} text */
const notify = (text) => {
  by("notice").hidden = !text;
  by("notice").replaceChildren(...rich(text));
  addLinks(by("notice"));
};

/** @param {number} at */
const goTo = (at) => frame.report()?.timeline.goTo(at);

/**
 * @param {RunVerdict} now
 * @param {RunVerdict | undefined} before
 */
const showVerdict = (now, before) => {
  showHeader(now.title, now.header, goTo);
  showFigures(now, before);
  showFixes([], () => {});
  by("description").replaceChildren(...rich(now.description.replaceAll("\n", " ")));
  addLinks(by("description"));
  by("fingerprint").textContent = now.fingerprint;
  seed.value = now.experiment.seed;
  view.classList.remove("stale");
};

/**
 * @param {Ran} ran
 * @param {{story?: string, at?: number, keepsView?: boolean}} place Without any, the report opens on its first step.
 */
const showReport = (ran, { story, at, keepsView }) => frame.show(ran.html, (report, previous) => {
  const { timeline } = report;
  timeline.stories?.open(story ?? previous?.timeline.stories?.chosen());
  if (previous && keepsView) {
    const { view, run } = previous.timeline;
    if (view.from > run.from || view.to < run.to) timeline.look(view.from, view.to);
    timeline.moveCursor(view.at);
  } else if (at !== undefined || ran.faults.length === 0) {
    timeline.moveCursor(at ?? FIRST_CURSOR);
  }
  addTargets(report, ran.failover, change);
  addTrack(report, ran.faults, change);
  addPlayback(report);
});

/** @returns {ExperimentState | null} */
const state = () => {
  const timeline = frame.report()?.timeline;
  return current && {
    experiment: current.verdict.experiment, before: compared?.experiment, earlier, at: timeline?.view.at, story: timeline?.stories?.chosen(),
  };
};
const save = () => {
  const own = state();
  return own === null || remember("experiment", own);
};
// The cursor moves too often to store each position.
addEventListener("pagehide", save);

/**
 * Runs an experiment and shows it. Until then the last run stays, but cannot be changed.
 * @param {string} what
 * @param {(ask: Ask) => Promise<Next>} prepare
 * @param {Experiment[]} history The experiments that Undo can return to.
 */
const simulate = async (what, prepare, history) => {
  let isShown = false;
  const hasSucceeded = await task.run(what, async (ask, signal) => {
    const next = await prepare(ask);
    view.classList.add("stale");
    view.ariaBusy = "true";
    const { experiment, edit } = next;
    const before = next.before ? await ask("verdict", { experiment: next.before }) : current?.verdict;
    const ran = await ask("run", { experiment, edit }, ({ verdict }) => verdict && showVerdict(verdict, before));
    const since = (/** @type {Experiment | undefined} */ before) => (before ? ask("changes", { before, after: ran.verdict.experiment }) : []);
    const changes = await Promise.all([since(before?.experiment), since((next.earlier ?? history)[0])]);
    await showReport(ran, { ...next, keepsView: edit?.type === "move" });
    [current, compared, earlier, isShown, view.ariaBusy] = [ran, before, next.earlier ?? history, true, null];
    notify([next.notice?.(ran.verdict), save() ? "" : FORGETFUL].filter(Boolean).join(" "));
    showChanges(...changes);
    showControls(ran, change);
    setting.value = "";
    enable();
    signal.throwIfAborted();
    const { title, header } = ran.verdict;
    if (header.status !== "pass") {
      task.say("Testing causes and fixes\u2026");
      const explained = await ask("explain", { experiment: ran.verdict.experiment, source: files });
      showHeader(title, explained.header, goTo);
      showFixes(explained.fixes, apply);
    }
    return `${header.status.toUpperCase()}: ${header.summary}`;
  });
  if (hasSucceeded || isShown) return;
  view.ariaBusy = null;
  view.classList.remove("stale");
  if (!current) return clear();
  // Undo the verdict that came before a cancellation, and put a dragged bar and a changed control back.
  if (by("fingerprint").textContent !== current.verdict.fingerprint) showVerdict(current.verdict, compared);
  showControls(current, change);
  await showReport(current, { keepsView: true });
};

const enable = () => {
  undo.disabled = earlier.length === 0;
  search.disabled = auditing.disabled = sharing.disabled = current === null;
  view.classList.toggle("empty", current === null);
};

/**
 * Replaces the current run. A second change while one is running would be made to the wrong run, and is refused.
 * @param {string} what
 * @param {(ask: Ask, experiment: Experiment) => Promise<Next>} prepare
 * @param {Experiment[]} [history]
 */
const replace = (what, prepare, history) => {
  if (!current) return;
  if (view.ariaBusy) return notify("The last change is still running. Wait for it, or cancel it.");
  const { experiment } = current.verdict;
  // The fragment of a shared link would no longer describe the run.
  show("experiment");
  simulate(what, (ask) => prepare(ask, experiment), history ?? [...earlier, experiment]);
};

/** @param {Edit} edit */
const change = (edit) => {
  forgetSearches();
  replace("Simulating", async (_, experiment) => ({ experiment, edit }));
};

/** @param {Fix} fix */
const apply = ({ experiment, text }) => {
  forgetSearches();
  replace("Simulating", async () => ({ experiment, notice: () => `Applied: ${text}` }));
};

undo.onclick = () => replace("Simulating", async () => ({ experiment: earlier[earlier.length - 1] }), earlier.slice(0, -1));
search.onclick = () => askForSearch(current?.faults.some((fault) => fault.is_step) ?? false, (search) => replace("Trying schedules", search));
auditing.onclick = async () => {
  if (current) audit({ files: await encode([[`${current.verdict.name}.yaml`, new Blob([current.verdict.experiment.scenario])]]) }, true);
};
sharing.onclick = () => {
  const own = state();
  if (current && own) shareRun(current.verdict.name, own, current.html);
};
by("setting").onsubmit = (event) => { event.preventDefault(); change({ type: "set", settings: setting.value }); };
by("seed").onsubmit = (event) => { event.preventDefault(); change({ type: "seed", seed: seed.value }); };

const clear = () => {
  [current, compared, earlier, setting.value] = [null, undefined, [], ""];
  forgetSearches();
  frame.clear();
  notify("");
  enable();
};

/**
 * Describes how a run differs from the one that a link or a replay file was made from.
 * @param {Opened} opened
 * @param {RunVerdict} run
 */
const provenance = ({ build, fingerprint }, run) => {
  const own = by("build").textContent;
  if (fingerprint === run.fingerprint) return "The run has the fingerprint of the replay file.";
  if (fingerprint) return `The run differs from the replay file, which has the fingerprint ${fingerprint} and was recorded by Faultline ${build}.`;
  return build && build !== own ? `The link was made with Faultline ${build}, and this is ${own}. The run may differ.` : "";
};

/**
 * @param {(ask: Ask) => Promise<Next>} load
 * @param {Source} [source]
 */
const begin = (load, source) => {
  clear();
  files = source;
  simulate("Loading", load, []);
};

/**
 * Starts another experiment.
 * @param {(ask: Ask) => Promise<Opened>} load
 * @param {string} [story] The story to open on.
 * @param {Source} [source] The user's files, if it is made from them.
 */
export const open = (load, story, source) => {
  show("experiment");
  begin(async (ask) => {
    const opened = await load(ask);
    return { experiment: opened.experiment, story, notice: (run) => provenance(opened, run) };
  }, source);
};

/**
 * Opens a shared link, and leaves it in the URL for a reload.
 * @param {string} fragment
 * @param {Promise<unknown>} ready Resolves once the page names its build.
 */
export const followExperiment = (fragment, ready) => {
  reveal("experiment");
  begin(async (ask) => {
    await ready;
    const { opened, ...rest } = await readLink(ask, fragment);
    return { ...rest, notice: (run) => `${RECEIVED} ${provenance(opened, run)}` };
  });
};

/** Runs the experiment that was shown before a reload, if there was one. */
export const restoreExperiment = () => {
  /** @type {ExperimentState | null} */
  const stored = recall("experiment");
  if (!stored) return;
  reveal("experiment");
  begin(async () => stored);
};
