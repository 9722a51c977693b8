use std::{ffi::CStr, fs::File, io::Write, os::raw::c_char};

struct Log(File);

impl Log {
    #[inline(never)]
    fn append(&mut self, record: &[u8]) {
        self.0.write_all(record).unwrap();
    }
}

#[no_mangle]
pub unsafe extern "C" fn engine_put(line: *const c_char) {
    Log(File::create("log").unwrap()).append(CStr::from_ptr(line).to_bytes());
}
