FROM python:3.13
COPY . /app
CMD ["python3", "/app/serve.py"]
