//! Every `sim` command, with the producer and the consumer as guests.

fn main() -> std::process::ExitCode {
    example_kafka::guests().main()
}
