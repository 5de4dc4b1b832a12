import ProcessIntrinsics

/// Has the processor fetch memory that is about to be used, while it goes on. Nothing is read: any address will do.
@inlinable @inline(__always)
package func prefetch(_ address: UnsafeRawPointer) { memory_prefetch(address) }
