//! Every public path of the release at 6c528cb still compiles: items, fields, variants and methods.
//!
//! The lists come from that commit's rustdoc JSON and must not shrink: a renamed item keeps a hidden alias. Trait items
//! and methods with type parameters cannot be named without a call, so they are not listed.

#![allow(unused_imports, irrefutable_let_patterns, reason = "naming an item is the test")]

/// Names the items of a module, then the members of its types.
macro_rules! public {
    ($($module:ident)::+; items $($item:ident)*; $(type $name:ident $(= $type:ty)? { $($members:tt)* })*) => {
        const _: fn() = || {
            use ::$($module)::+::{$($item),*};
            $(members!($name $(= $type)? { $($members)* });)*
        };
    };
}

macro_rules! members {
    ($name:ident { $($members:tt)* }) => {
        members!($name = $name { $($members)* })
    };
    ($name:ident = $type:ty {
        $(fields[$($field:ident)*])?
        $(variants[$($variant:ident $(($($inner:ident)*))?)*])?
        $(methods[$($method:ident)*])?
    }) => {
        let _ = |_value: &$type| {
            $($(let _ = &_value.$field;)*)?
            $($(if let $name::$variant { $($($inner: _,)*)? .. } = _value {})*)?
            $($(let _ = <$type>::$method;)*)?
        };
    };
}

mod models;
mod replay;
mod scenarios;
mod sim;
