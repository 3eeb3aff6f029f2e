/** "Find a failure": asks what to look for, and describes the result. */
const { by } = faultline;
const dialog = /** @type {HTMLDialogElement} */ (by("searching"));
const budget = /** @type {HTMLSelectElement} */ (by("budget"));

/** @type {Record<string, [missed: string, story: string]>} The failure as a predicate, and the story that shows it. */
const WANTED = {
  "data-loss": ["lost an acknowledged record", "data-loss"],
  "split-brain": ["had two active controllers", "split-brain"],
  "no-recovery": ["kept the cluster from recovering", "write-outage"],
  "long-outage": ["stalled writes for more than 60 s", "write-outage"],
};
/** The last search, so that the same search continues with the next seeds. */
let last = { key: "", seeds: 0 };

export const forgetSearches = () => { last = { key: "", seeds: 0 }; };

/**
 * Opens the dialog.
 * @param {boolean} hasSteps Whether the run has an operator's steps, which a fault budget cannot limit.
 * @param {(search: (ask: Ask, experiment: Experiment) => Promise<Next>) => void} start
 */
export const askForSearch = (hasSteps, start) => {
  budget.disabled = hasSteps;
  if (hasSteps) budget.value = "";
  /** @type {HTMLFormElement} */ (dialog.firstElementChild).onsubmit = ({ submitter }) => {
    const wanted = /** @type {HTMLButtonElement} */ (submitter).value;
    if (wanted) start((ask, experiment) => search(ask, experiment, wanted));
  };
  dialog.showModal();
};

/**
 * @param {Ask} ask
 * @param {Experiment} experiment
 * @param {string} wanted
 * @returns {Promise<Next>}
 */
const search = async (ask, experiment, wanted) => {
  const key = `${wanted} ${budget.value}`;
  const first_seed = last.key === key ? last.seeds : 0;
  const { schedules, found, worst } = await ask("search", { experiment, wanted, budget: budget.value, first_seed });
  last = { key, seeds: first_seed + schedules };
  const [predicate, story] = WANTED[wanted];
  if (!found) {
    const notice = `None of ${last.seeds} random schedules ${predicate} or violated an invariant. This is the worst of the last ${schedules}. Search again for more.`;
    return { experiment: worst ?? experiment, notice: () => notice };
  }
  const notice = [
    `Random schedule ${last.seeds} ${found.is_wanted ? predicate : "violated an invariant"}, and was shrunk from ${found.faults_before} to ${found.faults} of its faults.`,
    found.has_dropped_steps ? "The failure needs none of the operator's steps." : "",
    found.is_minimal ? "" : "The search for fewer faults reached its limit; `sim shrink` on the command line continues from the replay file.",
  ].filter(Boolean).join(" ");
  return { experiment: found.experiment, story: found.is_wanted ? story : undefined, notice: () => notice };
};
