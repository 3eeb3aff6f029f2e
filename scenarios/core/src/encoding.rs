//! Decoding of text files: UTF-8, UTF-16, or ISO 8859-1 where the format allows it.

/// An error from decoding a text file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EncodingError {
    /// Not UTF-8.
    #[error("line {line}: not valid UTF-8; save the file as UTF-8")]
    NotUtf8 {
        /// Line of the first invalid byte, from 1.
        line: usize,
    },
    /// The file looks like UTF-16 but is malformed.
    #[error("malformed UTF-16; save the file as UTF-8")]
    DamagedUtf16,
}

/// Decodes UTF-8 or UTF-16 (which `>` writes in Windows PowerShell 5), stripping any byte-order mark. If all lines end
/// in a bare carriage return, as in old spreadsheet exports, these become line feeds.
///
/// # Errors
/// Fails if the bytes are neither UTF-8 nor UTF-16.
pub fn decode(bytes: &[u8]) -> Result<String, EncodingError> {
    let unit: Option<fn([u8; 2]) -> u16> = match bytes {
        [0xff, 0xfe, ..] => Some(u16::from_le_bytes),
        [0xfe, 0xff, ..] => Some(u16::from_be_bytes),
        // Supported files start with ASCII, which UTF-16 encodes as one text byte and one zero byte.
        [1..=255, 0, 1..=255, 0, ..] => Some(u16::from_le_bytes),
        [0, 1..=255, 0, 1..=255, ..] => Some(u16::from_be_bytes),
        _ => None,
    };
    let text = match unit {
        Some(unit) => {
            let (pairs, rest) = bytes.as_chunks::<2>();
            let units: Vec<u16> = pairs.iter().map(|pair| unit(*pair)).collect();
            String::from_utf16(&units).ok().filter(|_| rest.is_empty()).ok_or(EncodingError::DamagedUtf16)?
        }
        None => std::str::from_utf8(bytes).map(str::to_owned).map_err(|error| {
            let before = &bytes[..error.valid_up_to()];
            EncodingError::NotUtf8 { line: before.iter().filter(|byte| **byte == b'\n').count() + 1 }
        })?,
    };
    let text = text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text);
    Ok(if text.contains('\n') { text } else { text.replace('\r', "\n") })
}

/// Decodes a `.properties` file, falling back from UTF-8 to ISO 8859-1, the encoding that Java uses for such files.
///
/// # Errors
/// Fails if the file is malformed UTF-16.
pub fn decode_properties(bytes: &[u8]) -> Result<String, EncodingError> {
    match decode(bytes) {
        Err(EncodingError::NotUtf8 { .. }) => Ok(bytes.iter().map(|byte| char::from(*byte)).collect()),
        decoded => decoded,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_reads_the_same_however_it_was_saved() {
        let text = "broker.id=1\n# Größe\n";
        let utf16 = |unit: fn(u16) -> [u8; 2], mark: &str| -> Vec<u8> {
            format!("{mark}{text}").encode_utf16().flat_map(unit).collect()
        };
        for mark in ["", "\u{feff}"] {
            assert_eq!(decode(format!("{mark}{text}").as_bytes()).as_deref(), Ok(text));
            assert_eq!(decode(&utf16(u16::to_le_bytes, mark)).as_deref(), Ok(text));
            assert_eq!(decode(&utf16(u16::to_be_bytes, mark)).as_deref(), Ok(text));
        }
        assert_eq!(decode(b""), Ok(String::new()));
    }

    #[test]
    fn only_properties_may_be_latin_1() {
        let latin_1 = b"a=1\n# Gr\xf6\xdfe\n";
        assert_eq!(decode(latin_1), Err(EncodingError::NotUtf8 { line: 2 }));
        assert_eq!(decode_properties(latin_1).as_deref(), Ok("a=1\n# Größe\n"));
        assert_eq!(decode_properties(b"\xff\xfea\0b"), Err(EncodingError::DamagedUtf16));
    }
}
