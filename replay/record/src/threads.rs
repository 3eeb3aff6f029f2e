//! Thread pools for independent runs.

/// Returns the name for a worker: that of the current thread, so that its panics and its cost are attributed to the test
/// or command that started it.
pub fn name() -> String {
    std::thread::current().name().unwrap_or("worker").to_owned()
}

/// Calls `work` in a rayon pool of `threads` threads (at least one). Parallel iterators inside `work` use that pool.
///
/// Results never depend on the number of threads. If the system cannot create that many, rayon's global pool is used
/// instead.
pub fn with_threads<T: Send>(threads: usize, work: impl FnOnce() -> T + Send) -> T {
    let name = name();
    match rayon::ThreadPoolBuilder::new().thread_name(move |_| name.clone()).num_threads(threads.max(1)).build() {
        Ok(pool) => pool.install(work),
        Err(error) => {
            tracing::warn!(threads, %error, "cannot start the threads; using one per core");
            work()
        }
    }
}
