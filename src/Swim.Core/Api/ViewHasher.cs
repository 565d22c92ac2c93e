using System.Buffers;
using System.IO.Hashing;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Computes the <see cref="ViewFingerprint.Fingerprint"/> of successive views of one workflow. Those views share the same
/// <see cref="TaskView"/> instance for each unchanged task, so the hasher caches each task's encoding instead of encoding it again.
/// </summary>
internal sealed class ViewHasher
{
    // Larger encodings, which include the task's output, aren't cached, because every watched workflow would retain them.
    private const int CachedBytesMax = 1_024;
    private readonly ArrayBufferWriter<byte> _buffer = new(512);
    private TaskView?[] _cachedTasks = [];
    private byte[][] _cachedEncodings = [];

    /// <summary>Returns the view's fingerprint.</summary>
    public ulong Of(WorkflowView view)
    {
        if (_cachedTasks.Length != view.Tasks.Count)
            (_cachedTasks, _cachedEncodings) = (new TaskView?[view.Tasks.Count], new byte[view.Tasks.Count][]);
        var hash = new XxHash64();
        hash.Append(Write(view, ViewCodec.WriteHead));
        for (var task = 0; task < _cachedTasks.Length; task++)
        {
            if (ReferenceEquals(_cachedTasks[task], view.Tasks[task])) hash.Append(_cachedEncodings[task]);
            else Append(hash, task, view.Tasks[task]);
        }

        hash.Append(Write(view, static (ref writer, rest) => ViewCodec.WriteTail(ref writer, rest, MergeReportCodec.WriteForFingerprint)));
        if (view.Facts?.Rollback is { } rollback) hash.Append(Write(rollback, RollbackView.Form.Write));
        return Math.Max(1, hash.GetCurrentHashAsUInt64());
    }

    private void Append(XxHash64 hash, int task, TaskView view)
    {
        var encoded = Write(view, TaskViewCodec.WriteForFingerprint);
        hash.Append(encoded);
        (_cachedTasks[task], _cachedEncodings[task]) = encoded.Length <= CachedBytesMax ? (view, encoded.ToArray()) : (null, []);
    }

    private ReadOnlySpan<byte> Write<T>(T value, Packed.Writing<T> write)
    {
        _buffer.ResetWrittenCount();
        var writer = new MessagePackWriter(_buffer);
        write(ref writer, value);
        writer.Flush();
        return _buffer.WrittenSpan;
    }
}
