//! The `sim` command line with the scheduler's programs.

fn main() -> std::process::ExitCode {
    example_scheduler::guests().main()
}
