using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>The steps of a workflow method that the dashboard's run screen shows, as selected by the URL.</summary>
/// <param name="Listed">One page of steps.</param>
/// <param name="Selected">The step that the URL's <c>task</c> parameter selects, with its values in full, or null if there is none.</param>
internal sealed record MethodSteps(ApiResult<ListStepsResponse> Listed, StepDetails? Selected)
{
    public const int PageSize = 100;

    public static async Task<MethodSteps> ReadAsync(Visit visit, string id)
    {
        var api = visit.Visitor.Workflows;
        var baseRequest = new ListStepsRequest { Namespace = visit.Namespace, WorkflowId = id };
        var pageRequest = new ListStepsRequest(baseRequest)
        {
            From = visit.Address.Number("from"),
            PageSize = PageSize,
            Open = FilterOf(visit.Address) == "open",
            Failed = FilterOf(visit.Address) == "failed",
        };
        var listed = await ApiResult.CaptureAsync(api.ListStepsAsync(pageRequest)).ConfigureAwait(false);
        if (MethodRunText.NumberOf(visit.Address["task"]) is not (> 0 and var number)) return new MethodSteps(listed, null);
        var selected = await ApiResult.CaptureAsync(api.ListStepsAsync(new(baseRequest) { Step = number })).ConfigureAwait(false);
        return new MethodSteps(listed, selected.Value?.Steps.FirstOrDefault());
    }

    /// <summary>Returns "open", "failed", or an empty string for all steps.</summary>
    public static string FilterOf(PageAddress address) =>
        address["steps"].ToLowerInvariant() is ("open" or "failed") and var name ? name : "";

    /// <summary>Returns the URL of the page that shows a step together with its neighbors.</summary>
    public static string LinkTo(PageAddress here, int step)
    {
        const int StepsBefore = 2;
        return $"{here.Run(here["run"]).With("from", step > PageSize ? $"{step - StepsBefore}" : "")}#{MethodRunText.PathOf(step)}";
    }
}
