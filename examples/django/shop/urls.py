"""The pages."""
# mypy: disable-error-code="import, misc"
from django.http import HttpRequest, HttpResponse
from django.urls import path

from .models import Visit


def visit(request: HttpRequest) -> HttpResponse:
    Visit.objects.create()
    return HttpResponse(f"Hello, visitor {Visit.objects.count()}\n")


urlpatterns = [path("visit", visit)]
