//! Public items of `replay` at 6c528cb.

public! {
    replay;
    items bridge file player record shrink story subject verdict;
}
public! {
    replay::bridge;
    items inventory observe plan run script;
}
public! {
    replay::bridge::inventory;
    items Engine Find Inside Inventory Over RealHost Service Way draft;
    type Over { variants[Ssh Containers Netns Kubernetes] }
    type Inventory { fields[hosts pods] methods[parse host] }
    type RealHost { fields[name way addresses interface disk ports processes observer] methods[port service] }
    type Way { fields[ssh inside] }
    type Inside { variants[Machine Netns Container] }
    type Engine { variants[Docker Podman] methods[command] }
    type Service { variants[Systemd Container Process(find start)] }
    type Find { variants[PidFile CommandLine] }
}
public! {
    replay::bridge::observe;
    items history record tasks translate trial watch;
}
public! {
    replay::bridge::observe::history;
    items Clock Entry FORMAT Header History HistoryError Phase RUN Releases Saw Sees;
    type Header { fields[history scenario seed releases hosts clock sees] methods[sight] }
    type Releases { fields[kafka zookeeper] }
    type Clock { fields[began_us apart_us] methods[instant] }
    type Sees { variants[Clients Znodes Roles Brokers Processes] }
    type Entry { fields[at_us of saw] }
    type Saw { variants[Phase FaultBegins(fault kind text) FaultEnds(fault) Started Killed Exited(why) Paused Resumed
        Sent(partition record) Acknowledged(partition record offset took_us) Failed(partition record error certainly)
        Assigned(partitions) Begins(partition offset) Read(partition offset records) End(partition offset) Znode(path
        created zxid version data owner) Session(state session) Role(role zxid) Controller(active) Registered(epoch)
        Tells(partition leader leader_epoch isr)] }
    type Phase { variants[Faults Quiet LastRead End] }
    type History { fields[header scenario deployment entries] methods[read start] }
    type HistoryError { fields[file line field what] }
}
public! {
    replay::bridge::observe::record;
    items Record now_us;
    type Record { methods[new with_registrations_from_store see enter take look bench zookeeper_serves roles finish] }
}
public! {
    replay::bridge::observe::tasks;
    items JMX_PORT changed hosts missing of_host;
}
public! {
    replay::bridge::observe::translate;
    items Told Translator;
    type Told { fields[seen retold] }
    type Translator { methods[new clock translate] }
}
public! {
    replay::bridge::observe::trial;
    items Bench Source Trial Verdict;
    type Bench { methods[new observe wait_until enter is_settled waits finish] }
    type Trial { methods[new wait_until_us bench finish] }
    type Source { variants[Observers Store] }
    type Verdict { fields[judgement start quiet_since ended observations fingerprint] }
}
public! {
    replay::bridge::observe::watch;
    items Lead Line Observers Watch;
    type Line { variants[Entry Seen Said Remark] }
    type Observers { methods[ear open set_clock tell has_said] }
    type Watch { fields[observers record] methods[listen] }
}
public! {
    replay::bridge::plan;
    items Deed Holder HostPlan Plan Refusal Step compile pods role;
    type Plan { fields[scenario hosts refused remarks end] }
    type HostPlan { fields[host steps] }
    type Refusal { fields[fault text reason] }
    type Step { fields[at until faults text only_if deed] }
    type Holder { fields[role process] }
    type Deed { variants[Filter(rules silences) Shape(netem matches) LoseRoutes(kind to) Reset Kill(process)
        Stop(process grace again) Pause(process) Fill(directory leave) LimitDisk(process directory bounds)
        MoveClock(by_ns)] }
}
public! {
    replay::bridge::run;
    items Desk Event LEASE Subject Trouble apart check clean is_observed run run_observed;
    type Subject { fields[scenario schedule seed plan inventory] }
    type Event { variants[Ready(host clock_ahead_ms) Started(at) Step(host step faults is_begin due_ms done_ms text)
        Role(role process) Phase(phase) Clean(host)] }
    type Trouble { variants[Missing Interrupted Failed Left] }
}
public! {
    replay::bridge::script;
    items events file_name script sweeper;
}
public! {
    replay::file;
    items FileError is_replay read write write_whole;
    type FileError { variants[Io(path source) Foreign(path) OtherVersion(path found build) Damaged(path how)] }
}
public! {
    replay::player;
    items Divergence Verdict replay;
    type Verdict { variants[Same(checkpoints outcome) Diverged] }
    type Divergence { fields[agreed_until agreed_events recorded found outcome] }
}
public! {
    replay::record;
    items BrokenLaw Checkpoint Outcome Record;
    type Record { fields[build scenario seeds schedule checkpoints outcome] }
    type Checkpoint { fields[at events fingerprint] }
    type Outcome { fields[ended events fingerprint violation] }
    type BrokenLaw { fields[law at what] methods[signature] }
}
public! {
    replay::shrink;
    items Budget Case Minimal NotFailing Robustness Shrunk Size Target Watcher ddmin disturbed shrink;
    type Robustness { fields[stands seeds] }
    type Size { fields[faults hosts brokers zookeepers controllers clients partitions replicas records_per_second phase
        faulty settings] methods[of] }
    type Case { fields[scenario seeds] methods[new] }
    type Target { fields[law signature seeds] }
    type Budget { fields[runs over jobs] }
    type Shrunk { fields[case broken original runs wasted minimal robustness cut] }
    type Minimal { fields[faults hosts clients robustly] }
}
public! {
    replay::story;
    items about apart figures grouped groups many mirrors names phases repeats roles scope sessions timeline;
}
public! {
    replay::story::apart;
    items Apart Story;
    type Apart = Apart<::replay::story::figures::Figures> { methods[of all all_mut into_all observe of_run] }
    type Story { methods[new observe finish] }
}
public! {
    replay::story::figures;
    items Balance Counts Figures Summary;
    type Figures { methods[new observe of summary] }
    type Counts { fields[sent acknowledged acknowledged_promptly refused unknown controller_elections controller_changes
        zookeeper_elections sessions_expired leader_changes isr_shrinks isr_expansions group_rebalances
        coordinator_moves truncations deaths] methods[availability_ppm] }
    type Summary { fields[counts availability_ppm latency_p50_ns latency_p99_ns latency_p999_ns latency_max_ns
        latency_p50_us latency_p99_us latency_max_us longest_gap longest_gap_partition longest_outage longest_wait
        longest_wait_process lost polled sessions phases balance] }
    type Balance { fields[partitions most_led_before most_led_after] }
}
public! {
    replay::story::groups;
    items GroupStory;
    type GroupStory { methods[new observe finish] }
}
public! {
    replay::story::mirrors;
    items LATE lags line;
}
public! {
    replay::story::names;
    items Names;
    type Names { methods[process] }
}
public! {
    replay::story::phases;
    items Phase PhaseSummary Phases join;
    type Phase { variants[Before During After] }
    type Phases { methods[observe sent acknowledged summary] }
    type PhaseSummary { fields[phase sent availability_ppm latency_p50_ns latency_p99_ns] }
}
public! {
    replay::story::repeats;
    items told_once;
}
public! {
    replay::story::roles;
    items Roles;
    type Roles { methods[observe assign resolve host] }
}
public! {
    replay::story::scope;
    items of;
}
public! {
    replay::story::sessions;
    items SessionFigures SessionSummary;
    type SessionFigures { methods[new ended stop summary] }
    type SessionSummary { fields[writes acknowledged unknown longest_gap longest_gap_process] }
}
public! {
    replay::story::timeline;
    items Line OUTAGE Timeline;
    type Line { fields[at until topic text] }
    type Timeline { methods[new observe finish] }
}
public! {
    replay::subject;
    items Subject;
}
public! {
    replay::verdict;
    items expectations judge losses mirrors recovery sends together;
}
public! {
    replay::verdict::expectations;
    items Met Meter;
    type Met { fields[name met what expected known severity since check] methods[fails] }
    type Meter { methods[new observe faults_begin finish sessions_expired] }
}
public! {
    replay::verdict::judge;
    items Judgement Jury acks acks_word min_isr;
    type Jury { methods[new with_sight observe faults_begin quiet_begins intervene look_for_recovery producers_stop
        is_settled waits is_broken acknowledged_end finish] }
    type Judgement { fields[reports expectations sessions_expired controllers controllers_at_end recovery recovered
        ended_early defects coverage service] methods[broken is_clean first_broken] }
}
public! {
    replay::verdict::losses;
    items How Loss Losses Lost;
    type Losses { methods[observe count total] }
    type Loss { fields[partition records how] }
    type How { variants[NewLeader OldLeader Late] }
    type Lost { fields[records partitions worst] }
}
public! {
    replay::verdict::mirrors;
    items MirrorJury MirrorVerdict;
    type MirrorJury { methods[all target observe look quiet_begins is_settled has_everything is_broken finish] }
    type MirrorVerdict { fields[name reports figures] }
}
public! {
    replay::verdict::recovery;
    items Recovery Watch;
    type Watch { methods[new observe intervene quiet_begins is_waiting look finish] }
    type Recovery { fields[healed took back] }
}
public! {
    replay::verdict::sends;
    items Early Waiting;
    type Early { methods[observe] }
    type Waiting { methods[sent ends since longest] }
}
public! {
    replay::verdict::together;
    items together with_mirrors;
}
