//! Every `sim` command, for scenarios with this example's guests.

fn main() -> std::process::ExitCode {
    example_gateway::guests().main()
}
