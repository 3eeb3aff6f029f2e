//! Items of 35fe9e5 that 83fc46e lacked, so that `pinned` does not cover them.

use models::defect::Defect;
use models::invariants::LawReport;
use models::kafka::metadata_cache::MetadataCache;
use models::kafka::replica::ReplicaManager;
use models::world::Ctx;
use scenarios::chaos::ChaosKind;
use sim::judge::Judgement;
use sim::report::{figures::Summary, text};

paths!(models::defect: KAFKA_VERSIONS ZOOKEEPER_VERSIONS);
paths!(sim::cli::args: DefectsCommand FidelityArgs HuntArgs OddsArgs OutcomesArgs ReplayArgs ScenariosCommand);
paths!(sim::cli::args: ShrinkArgs SurveyArgs VerifyArgs);
paths!(sim::report::text: expectations figures laws verdict);

const _: &[(&str, &[Defect])] = models::defect::KAFKA_VERSIONS;
const _: &[(&str, &[Defect])] = models::defect::ZOOKEEPER_VERSIONS;
const _: fn(&mut ReplicaManager, &mut Ctx<'_>, &MetadataCache) = ReplicaManager::metadata_updated;
const _: fn(ChaosKind) -> bool = ChaosKind::needs_kafka;
const _: fn(&Judgement) -> String = text::expectations;
const _: fn(&Summary, &Judgement) -> String = text::figures;
const _: fn(&[LawReport]) -> String = text::laws;
const _: fn(&sim::run::Finished, &str, sim::Seeds, Option<&str>) -> String = text::verdict;
