using System.Text;
using Grpc.Core;
using Swim.Core.Contract.Journals;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Reading;
using Swim.Node.Calls;

namespace Swim.Node.Serving;

/// <summary>
/// Compiles the workflow documents for the calls in one decision of a workflow method, and removes duplicates. A document is parsed only
/// once for all inputs that have the same shape. Failures are thrown as API errors.
/// </summary>
internal sealed class StepDocuments(WorkflowCompiler compiler, Func<ReadDocument, ReadDocument> admit, IReadOnlyList<string> written)
{
    private const int ShapesMax = 64;

    // A limit on the total work. A large document could otherwise be parsed again for each of many calls.
    private const int WorkMax = 16 * JournalLimits.DecisionBytesMax;

    private readonly Dictionary<int, List<(InputQuestions Questions, int Index)>> _readings = [];
    private readonly Dictionary<string, int> _indexes = new(StringComparer.Ordinal);
    private readonly List<byte[]> _canonical = [];
    private long _work;

    /// <summary>The distinct definitions of the calls so far, in canonical form.</summary>
    public IReadOnlyList<byte[]> Canonical => _canonical;

    /// <summary>The language level that every member needs for these definitions.</summary>
    public int MembersLevel { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>
    /// Validates a document with an input, and returns its index in <see cref="Canonical"/>. The caller must have reserved the memory for
    /// parsing.
    /// </summary>
    public async ValueTask<int> AddAsync(int document, RunInput input, CancellationToken cancel)
    {
        if (document < 0 || document >= written.Count)
            throw ApiErrors.Invalid($"It names document {document}, but the answer has {written.Count}.");
        if (!_readings.TryGetValue(document, out var readings)) readings = _readings[document] = [];
        foreach (var (questions, known) in readings)
        {
            Pay(questions.Count);
            if (questions.AreAnsweredAlikeBy(input)) return known;
        }

        var source = new WorkflowSource(written[document], "", null, "") { IsStep = true };
        var read = admit(await compiler.FindOrReadAsync(source, input, cancel).ConfigureAwait(false));
        Pay(source.Length + read.Canonical.Length);
        MembersLevel = Math.Max(MembersLevel, read.Definition.MembersLevel);
        var index = IndexOf(read.Canonical);
        if (readings.Count < ShapesMax) readings.Add((read.Questions!, index));
        return index;
    }

    private int IndexOf(byte[] canonical)
    {
        var text = Encoding.UTF8.GetString(canonical);
        if (!_indexes.TryAdd(text, _canonical.Count)) return _indexes[text];
        _canonical.Add(canonical);
        Bytes += canonical.Length;
        return _canonical.Count - 1;
    }

    private void Pay(int work)
    {
        _work += work;
        if (_work > WorkMax)
            throw ApiErrors.Of(StatusCode.ResourceExhausted, AnswerReader.TooLarge, "The calls take too long to check: start fewer at once.");
    }
}
