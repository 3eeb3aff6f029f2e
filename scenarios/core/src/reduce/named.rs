//! Access to the process selectors of a fault, for example to resolve roles.

use crate::fault::{Fault, HostSelector, Named, Place, ProcessSelector, Route};

impl Fault {
    /// Returns all process selectors, including those that select a host.
    pub fn processes_mut(&mut self) -> Vec<&mut ProcessSelector> {
        fn of_host(host: &mut HostSelector) -> Option<&mut ProcessSelector> {
            if let HostSelector::Of(process) = host { Some(process) } else { None }
        }
        fn of_place(place: &mut Place) -> Option<&mut ProcessSelector> {
            if let Place::Host(host) = place { of_host(host) } else { None }
        }
        let mut processes = Vec::new();
        for named in self.named_mut() {
            match named {
                Named::Route(Route { from, to, .. }) => {
                    processes.extend(from.iter_mut().chain(to).filter_map(of_place));
                }
                Named::Groups(groups) => processes.extend(groups.iter_mut().flatten().filter_map(of_place)),
                Named::Host(host) => processes.extend(of_host(host)),
                Named::Process(process) => processes.push(process),
                Named::HostId(_) | Named::Answer(_) | Named::Servers(_) => {}
            }
        }
        processes
    }
}
