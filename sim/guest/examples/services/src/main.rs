//! The `sim` command line with this example's programs.

fn main() -> std::process::ExitCode {
    example_services::guests().main()
}
