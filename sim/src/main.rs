//! The `sim` command.

/// A fast allocator, because a run allocates and frees a few messages at every event, all on one thread.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    sim::cli::main()
}
