using System.Text;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Calls;

namespace Swim.Node.Serving;

/// <summary>
/// Compiles the workflow documents for the calls in one decision of a workflow method, and removes duplicates. A document is parsed only
/// once for all inputs that have the same shape, which means the same types at the paths that the document refers to. Failures are thrown
/// as API errors.
/// </summary>
/// <param name="compiler">Parses and validates a document.</param>
/// <param name="admit">Returns the document unchanged, or throws if the worker isn't permitted to run it.</param>
/// <param name="documents">The documents in the worker's answer (its decision), to which the calls refer by index.</param>
internal sealed class StepDocumentCompiler(
    WorkflowCompiler compiler, Func<ParsedDocument, ParsedDocument> admit, IReadOnlyList<string> documents)
{
    private const int ShapesMax = 64;

    // A limit on the total work. A large document could otherwise be parsed again for each of many calls.
    private const int WorkMax = 16 * JournalLimits.DecisionBytesMax;

    // For each document, the input shapes that it was compiled for, each with the resulting index in `_canonical`. `InputQuestions`
    // records a shape, and `AreAnsweredAlikeBy` tests whether another input has it.
    private readonly Dictionary<int, List<(InputQuestions Questions, int Index)>> _resultsByDocument = [];
    private readonly Dictionary<string, int> _indexByText = new(StringComparer.Ordinal);
    private readonly List<byte[]> _canonical = [];
    private readonly HashSet<int> _withCompensation = [];
    private long _work;

    /// <summary>The distinct definitions of the calls so far, in canonical form.</summary>
    public IReadOnlyList<byte[]> Canonical => _canonical;

    public long Bytes { get; private set; }

    /// <summary>Returns true if the call with this index in <see cref="Canonical"/> has a compensation.</summary>
    public bool HasCompensation(int index) => _withCompensation.Contains(index);

    /// <summary>
    /// Validates a document with an input, and returns its index in <see cref="Canonical"/>. The caller must have reserved the memory for
    /// parsing.
    /// </summary>
    public async ValueTask<int> AddAsync(int document, RunInput input, CancellationToken cancel)
    {
        if (document < 0 || document >= documents.Count)
            throw ApiErrors.Invalid($"It names document {document}, but the answer has {documents.Count}.");
        if (!_resultsByDocument.TryGetValue(document, out var results)) results = _resultsByDocument[document] = [];
        foreach (var (questions, knownIndex) in results)
        {
            Charge(questions.Count);
            if (questions.AreAnsweredAlikeBy(input)) return knownIndex;
        }

        // The source has no explicit format and no included documents. Its input is passed separately.
        var source = new WorkflowSource(documents[document], "", null, "") { IsStep = true };
        var parsed = admit(await compiler.FindOrReadAsync(source, input, cancel).ConfigureAwait(false));
        Charge(source.Length + parsed.Canonical.Length);
        var index = IndexOf(parsed.Canonical);
        if (parsed.Definition.Tasks is [{ Compensation: not null }]) _withCompensation.Add(index);
        if (results.Count < ShapesMax) results.Add((parsed.Questions!, index));
        return index;
    }

    private int IndexOf(byte[] canonical)
    {
        var text = Encoding.UTF8.GetString(canonical);
        if (!_indexByText.TryAdd(text, _canonical.Count)) return _indexByText[text];
        _canonical.Add(canonical);
        Bytes += canonical.Length;
        return _canonical.Count - 1;
    }

    private void Charge(int work)
    {
        _work += work;
        if (_work > WorkMax)
            throw ApiErrors.Of(
                StatusCode.ResourceExhausted, DecisionAnswerReader.TooLarge, "The calls take too long to check: start fewer at once.");
    }
}
