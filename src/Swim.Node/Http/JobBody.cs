using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Http;

/// <summary>
/// Reads the body of an HTTP request that enqueues jobs. It follows the protobuf JSON mapping, except that a job can have its arguments as
/// an object in <c>arguments</c>, so that callers needn't put JSON into a string.
/// </summary>
internal static class JobBody
{
    /// <summary>The property that can replace <see cref="ArgumentsField"/>.</summary>
    public const string ArgumentsProperty = "arguments";

    public const string ArgumentsField = "arguments_json";

    /// <summary>Reads one job into <paramref name="fields"/>. The body is optional, because the query can have all the fields.</summary>
    public static async Task ReadAsync(HttpRequest request, RequestFields fields)
    {
        if (await RequestBody.ValidateJsonAsync(request).ConfigureAwait(false) is not { } body) return;
        var job = body.ToTree(ArgumentsProperty, depth: 0);
        EntryLimits.CheckJsonFields(LimitedFieldsOf(job));
        Read(job, fields);
    }

    /// <summary>Reads the job of a schedule.</summary>
    public static EnqueueJobRequest ReadScheduled(DocumentNode job)
    {
        EntryLimits.CheckJsonFields(LimitedFieldsOf(job));
        var request = new EnqueueJobRequest();
        Read(job, new RequestFields(request));
        return request;
    }

    /// <summary>Reads a batch. Every job gets <paramref name="namespaceName"/>, unless that is null.</summary>
    public static async Task ReadBatchAsync(HttpRequest request, EnqueueJobsRequest batch, string? namespaceName)
    {
        var body = (await RequestBody.ValidateJsonAsync(request).ConfigureAwait(false))?.ToTree(ArgumentsProperty, depth: 2);
        if (body is not { Members: [{ Name: "jobs", Value: { Kind: DocumentKind.List } jobs }] })
            throw ApiErrors.Invalid("""The body must have only a list of jobs, as in {"jobs": [{"handler": "mail:send"}]}.""");
        if (jobs.Items.Count > EntryLimits.BatchMax) throw EntryLimits.BatchTooLarge();
        EntryLimits.CheckJsonFields(jobs.Items.SelectMany(LimitedFieldsOf));
        foreach (var (index, item) in jobs.Items.Index())
        {
            var job = new EnqueueJobRequest();
            var fields = new RequestFields(job);
            if (namespaceName is not null) fields.Set("namespace", namespaceName);
            try
            {
                Read(item, fields);
            }
            catch (RpcException invalid)
            {
                throw ApiErrors.Invalid($"jobs[{index}]: {invalid.Status.Detail}");
            }

            batch.Jobs.Add(job);
        }
    }

    // The arguments become one string, however many values they have.
    private static IEnumerable<DocumentMember> LimitedFieldsOf(DocumentNode job) =>
        job.Members.Where(static member => member.Name != ArgumentsProperty);

    private static void Read(DocumentNode job, RequestFields fields)
    {
        if (job.Kind != DocumentKind.Map)
            throw ApiErrors.Invalid($$"""A job must be an object, such as {"handler": "mail:send"}, but this is {{job.Describe()}}.""");
        foreach (var member in job.Members.Where(static member => member.Value.Kind != DocumentKind.Null))
        {
            if (member.Name == ArgumentsProperty) fields.Set(ArgumentsField, TextOf(member.Value));
            else fields.Set(member.Name, member.Value.ToJsonNode());
        }
    }

    // Members keep their order, and numbers keep their spelling.
    private static string TextOf(DocumentNode arguments)
    {
        if (arguments is { Kind: DocumentKind.Map, Written: [_, ..] unparsed }) return unparsed;
        var buffer = CanonicalBuffer.Rent();
        Write(buffer, arguments);
        return Encoding.UTF8.GetString(buffer.Finish());
    }

    private static void Write(CanonicalBuffer buffer, DocumentNode value)
    {
        switch (value.Kind)
        {
            case DocumentKind.Map:
                buffer.Open('{');
                foreach (var member in value.Members)
                {
                    buffer.Name(member.Name);
                    Write(buffer, member.Value);
                }

                buffer.Close('}');
                break;
            case DocumentKind.List:
                buffer.Open('[');
                foreach (var item in value.Items)
                {
                    buffer.Item();
                    Write(buffer, item);
                }

                buffer.Close(']');
                break;
            case DocumentKind.Text: buffer.Text(value.Written); break;
            case DocumentKind.Number: buffer.Raw(value.Written); break;
            default: buffer.Raw(value.Describe()); break;
        }
    }
}
