using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using Microsoft.OpenApi;

namespace GossipCluster.Node.Extras;

/// <summary>Writes the OpenAPI document from <see cref="OpenApi"/> and <see cref="EndpointComments"/>.</summary>
internal static partial class OpenApiServices
{
    public static void AddOpenApiDocument(this IServiceCollection services) => services.AddOpenApi("v1", options =>
    {
        // Programs that read this document may not know a later version.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.ShouldInclude = endpoint => endpoint.HttpMethod != HttpMethods.Head;
        options.AddDocumentTransformer((document, _, _) =>
        {
            document.Info = new OpenApiInfo
            {
                Title = "GossipCluster",
                Version = "v1",
                Description = "A leaderless store of conflict-free replicated data types (CRDTs). "
                    + "The HTTP API is compatible with the data types of Riak. docs/develop/http.md explains the resources for data.",
            };
            document.Tags = OpenApi.Sections
                .Select(section => new OpenApiTag { Name = section.Name, Description = section.Description }).ToHashSet();

            // A relative URL, so that requests go to the node that serves the document, whatever its address is.
            document.Servers = [new OpenApiServer { Url = "/" }];
            return Task.CompletedTask;
        });
        options.AddOperationTransformer((operation, context, _) =>
        {
            var metadata = context.Description.ActionDescriptor.EndpointMetadata;
            operation.Parameters ??= [];
            foreach (Match name in NameInPath().Matches(context.Description.RelativePath ?? string.Empty)) Add(name.Value, ParameterLocation.Path);
            foreach (var name in metadata.OfType<OpenApi.QueryParameters>().SelectMany(query => query.Names))
                Add(name, ParameterLocation.Query);
            foreach (var name in metadata.OfType<OpenApi.RequestHeaders>().SelectMany(headers => headers.Names))
                Add(name, ParameterLocation.Header);
            if (metadata.OfType<OpenApi.RequestExamples>().FirstOrDefault() is { } examples) operation.RequestBody = BodyOf(examples);
            return Task.CompletedTask;

            void Add(string name, ParameterLocation place)
            {
                if (operation.Parameters.Any(parameter => parameter.Name == name)) return;
                operation.Parameters.Add(new OpenApiParameter
                {
                    Name = name,
                    In = place,
                    Required = place == ParameterLocation.Path,
                    Description = OpenApi.Parameters.GetValueOrDefault(name),
                    Schema = new OpenApiSchema { Type = JsonSchemaType.String },
                });
            }
        });
        options.AddOperationTransformer(EndpointComments.DescribeAsync);
        options.AddSchemaTransformer(EndpointComments.DescribeAsync);
    });

    private static OpenApiRequestBody BodyOf(OpenApi.RequestExamples examples) => new()
    {
        Content = new Dictionary<string, IOpenApiMediaType>(StringComparer.Ordinal)
        {
            [Negotiation.Json] = new OpenApiMediaType
            {
                Examples = examples.All.ToDictionary(
                    one => one.Name,
                    IOpenApiExample (one) => new OpenApiExample { Value = JsonNode.Parse(one.Json) },
                    StringComparer.Ordinal),
            },
        },
    };

    [GeneratedRegex(@"(?<=\{)\w+", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex NameInPath();
}
