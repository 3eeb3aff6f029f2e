//! The options of a flow whose values are words.

use crate::options::OptionValue;

macro_rules! choice {
    ($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $word:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        #[non_exhaustive]
        pub enum $name {
            $($(#[$variant_doc])* $variant,)+
        }

        impl OptionValue for $name {
            fn parse(text: &str) -> Result<Self, String> {
                match text.trim() {
                    $($word => Ok(Self::$variant),)+
                    _ => Err([$($word),+].join(" or ")),
                }
            }

            fn show(&self) -> String {
                match self {
                    $(Self::$variant => $word.to_owned(),)+
                }
            }
        }
    };
}

choice! {
    /// The way in which a flow's connectors are run.
    MirrorMode {
        /// `connect-mirror-maker.sh`. Each process has a worker for each direction.
        Dedicated = "dedicated",
        /// A Connect cluster on the target, such as Strimzi's `KafkaMirrorMaker2`. Its workers do not need the source.
        Connect = "connect",
    }
}

choice! {
    /// A task's reaction to a record that its producer has given up on (`WorkerSourceTask.producerSendFailed`).
    Tolerance {
        /// The task fails.
        None = "none",
        /// The task drops the record.
        All = "all",
    }
}

choice! {
    /// The cluster that holds a flow's offset syncs (KIP-716).
    SyncLocation {
        /// The source.
        Source = "source",
        /// The target.
        Target = "target",
    }
}
